//! Splits saved mail (`.eml` or mbox) into its bodies and attachments.

use lightcone_base::decode::decode;
use mail_parser::mailbox::mbox::MessageIterator;
use mail_parser::{HeaderName, Message, MessageParser, PartType};

/// For each message, the texts of its parts. `None` if the text is not MIME mail.
pub(crate) fn split_messages(text: &str) -> Option<Vec<Vec<String>>> {
    let parser = MessageParser::default();
    parser
        .parse_headers(text)?
        .header(HeaderName::MimeVersion)?;
    let read = |raw: &[u8]| parser.parse(raw).map(|message| texts_of(&message));
    if text.starts_with("From ") {
        let mailbox = MessageIterator::new(text.as_bytes()).flatten();
        Some(mailbox.filter_map(|entry| read(entry.contents())).collect())
    } else {
        Some(vec![read(text.as_bytes())?])
    }
}

fn texts_of(message: &Message<'_>) -> Vec<String> {
    let mut texts = Vec::new();
    for part in &message.parts {
        match &part.body {
            PartType::Text(text) | PartType::Html(text) => texts.push(text.to_string()),
            // Pictures and other binary attachments are left out.
            PartType::Binary(bytes) | PartType::InlineBinary(bytes) => {
                texts.extend(decode(bytes).map(|decoded| decoded.text))
            }
            PartType::Message(forwarded) => texts.extend(texts_of(forwarded)),
            PartType::Multipart(_) => {}
        }
    }
    texts
}
