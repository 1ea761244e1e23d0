//! Splits saved mail (`.eml` or mbox) into its bodies and attachments.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use lightcone_base::decode::decode;

const ENCODING_HEADER: &str = "content-transfer-encoding:";

/// For each message, the texts of its parts. `None` if the text is not MIME mail.
pub(crate) fn split_messages(text: &str) -> Option<Vec<Vec<String>>> {
    let mut header = text.lines().take_while(|line| !line.is_empty());
    header.find(|line| header_value(line, "mime-version:").is_some())?;
    let (mut messages, mut lines) = (Vec::<Vec<String>>::new(), text.lines().peekable());
    let (mut plain, mut attachments) = (String::new(), Vec::new());
    while let Some(line) = lines.next() {
        // In an mbox file, this line starts a message, and a header follows.
        if line.starts_with("From ") && lines.peek().is_some_and(|next| is_header(next)) {
            messages.push([std::mem::take(&mut plain)].into_iter().chain(attachments.drain(..)).collect());
        }
        if header_value(line, ENCODING_HEADER).is_some_and(|value| value.eq_ignore_ascii_case("base64")) {
            lines.find(|line| line.is_empty());
            let mut encoded = String::new();
            while let Some(line) = lines.next_if(|line| !line.is_empty() && !line.starts_with("--")) {
                encoded += line.trim();
            }
            // Pictures and other binary attachments are left out.
            attachments.extend(STANDARD.decode(encoded).ok().and_then(|bytes| decode(&bytes).ok()).map(|d| d.text));
        } else {
            plain.extend([line, "\n"]);
        }
    }
    messages.push([plain].into_iter().chain(attachments).collect());
    Some(messages)
}

fn is_header(line: &str) -> bool {
    line.split_once(':').is_some_and(|(name, _)| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'))
}

fn header_value<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    line.split_at_checked(name.len()).filter(|(start, _)| start.eq_ignore_ascii_case(name)).map(|(_, rest)| rest.trim())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link_packing::link_with_content;
    use crate::submission::{AnswerCandidate, Submission};

    #[test]
    fn a_message_gives_its_answer_once_in_any_encoding() {
        let json = Submission { name: "Bo".into(), ..Submission::default() }.json();
        let [link, handout] =
            [&*json, "# T"].map(|text| link_with_content("https://example.edu/", text).expect("a link"));
        let base64 = |text: &str| {
            let encoded = STANDARD.encode(text);
            let (start, end) = encoded.split_at(76);
            format!("--b\r\nContent-Transfer-Encoding: BASE64\r\nContent-ID: 1\r\n\r\n{start}\r\n{end}\r\n")
        };
        let plain = format!("--b\r\n\r\n{link}\r\n> {handout}\r\n");
        for parts in [base64(&link), base64(&json), plain.repeat(2), plain + &base64(&format!("<p>{link}</p>"))] {
            let message = format!("From bo Mon\r\nMIME-Version: 1.0\r\n\r\n{parts}--b--\r\n\r\n");
            for copies in [1, 2] {
                let found = AnswerCandidate::find_all(&message.repeat(copies));
                let names: Vec<_> = found.iter().map(|candidate| candidate.read().map(|answer| answer.name)).collect();
                assert_eq!(names, vec![Ok("Bo".into()); copies], "{message}");
            }
        }
    }
}
