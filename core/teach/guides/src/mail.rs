//! Splits saved mail (`.eml` or mbox) into its bodies and attachments.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use lightcone_base::decode::decode;

const ENCODING_HEADER: &str = "content-transfer-encoding:";

/// For each message, the texts of its parts. `None` if the text is not MIME mail.
pub(crate) fn split_messages(text: &str) -> Option<Vec<Vec<String>>> {
    let mut header = text.lines().take_while(|line| !line.is_empty());
    let is_mime = header.any(|line| header_value(line, "mime-version:").is_some());
    if !is_mime {
        return None;
    }

    let mut messages = Vec::new();
    let mut lines = text.lines().peekable();
    // The plain text comes first, then the attachments.
    let mut parts = vec![String::new()];
    while let Some(line) = lines.next() {
        // In an mbox file, this line starts a message, and a header follows.
        if line.starts_with("From ") && lines.peek().is_some_and(|next| is_header(next)) {
            messages.push(parts);
            parts = vec![String::new()];
        }
        if header_value(line, ENCODING_HEADER)
            .is_some_and(|value| value.eq_ignore_ascii_case("base64"))
        {
            // Skip the part's other headers. Its content ends at a blank line or a boundary.
            lines.find(|line| line.is_empty());
            let mut encoded = String::new();
            while let Some(line) = lines.next_if(|line| !line.is_empty() && !line.starts_with("--"))
            {
                encoded += line.trim();
            }
            // Pictures and other binary attachments are left out.
            if let Ok(bytes) = STANDARD.decode(encoded)
                && let Ok(decoded) = decode(&bytes)
            {
                parts.push(decoded.text);
            }
        } else {
            parts[0].extend([line, "\n"]);
        }
    }
    messages.push(parts);
    Some(messages)
}

fn is_header(line: &str) -> bool {
    line.split_once(':')
        .is_some_and(|(name, _)| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'))
}

fn header_value<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    line.split_at_checked(name.len())
        .filter(|(start, _)| start.eq_ignore_ascii_case(name))
        .map(|(_, rest)| rest.trim())
}
