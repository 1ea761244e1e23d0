//! Splits saved mail (`.eml` or mbox) into its bodies and attachments.

use lightcone_base::decode::decode;
use mail_parser::mailbox::mbox::MessageIterator;
use mail_parser::{HeaderName, Message, MessageParser, PartKind};

/// For each message, the texts of its parts. `None` if the text is not MIME mail.
pub(crate) fn split_messages(text: &str) -> Option<Vec<Vec<String>>> {
    let parser = MessageParser::default();
    parser
        .parse_headers(text)?
        .headers()
        .get(HeaderName::MimeVersion)?;
    let read = |raw: &[u8]| parser.parse(raw).map(|message| texts_of(&message));
    if text.starts_with("From ") {
        let mailbox = MessageIterator::new(text.as_bytes()).flatten();
        Some(mailbox.filter_map(|entry| read(entry.contents())).collect())
    } else {
        Some(vec![read(text.as_bytes())?])
    }
}

/// The parts of forwarded messages count too.
fn texts_of(message: &Message<'_>) -> Vec<String> {
    let texts = message.parts().filter_map(|part| match part.kind() {
        PartKind::Text | PartKind::Html => part.text().map(String::from),
        // Pictures and other binary attachments are left out.
        PartKind::Binary | PartKind::InlineBinary => Some(decode(&part.decoded()).ok()?.text),
        PartKind::Message(_) | PartKind::Multipart => None,
    });
    texts.collect()
}
