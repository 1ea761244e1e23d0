use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use lightcone_guides::link_packing::link_with_content;
use lightcone_guides::submission::{AnswerCandidate, Submission};

const MULTIPART: &str = "Content-Type: multipart/mixed; boundary=b";

#[test]
fn a_message_gives_its_answer_once_in_any_encoding() {
    let json = Submission {
        name: "Bo".into(),
        ..Submission::default()
    }
    .json();
    let [link, handout] = [&*json, "# T"]
        .map(|text| link_with_content("https://example.edu/", text).expect("a link"));
    let base64 = |text: &str| {
        let encoded = STANDARD.encode(text);
        let (start, end) = encoded.split_at(76);
        format!(
            "--b\r\nContent-Transfer-Encoding: BASE64\r\nContent-ID: 1\r\n\r\n{start}\r\n{end}\r\n"
        )
    };
    let plain = format!("--b\r\n\r\n{link}\r\n> {handout}\r\n");
    let quoted = link.replace('=', "=3D");
    let (start, end) = quoted.split_at(50);
    for parts in [
        format!("--b\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n{start}=\r\n{end}\r\n"),
        format!("--b\r\nContent-Type: message/rfc822\r\n\r\nSubject: Mine\r\n\r\n{link}\r\n"),
        base64(&link),
        base64(&json),
        plain.repeat(2),
        plain + &base64(&format!("<p>{link}</p>")),
    ] {
        let message =
            format!("From bo Mon\r\nMIME-Version: 1.0\r\n{MULTIPART}\r\n\r\n{parts}--b--\r\n\r\n");
        for copies in [1, 2] {
            let found = AnswerCandidate::find_all(&message.repeat(copies));
            let names: Vec<_> = found
                .iter()
                .map(|candidate| candidate.read().map(|answer| answer.name))
                .collect();
            assert_eq!(names, vec![Ok("Bo".into()); copies], "{message}");
        }
    }
}
