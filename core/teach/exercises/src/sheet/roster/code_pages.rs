//! The encodings in which Excel saves CSV files outside Western Europe. Such a file does not name
//! its encoding, but the language of its header does. A short list of names is too little text for
//! a statistical guess. The Vietnamese code page is not recognised.

use encoding_rs::Encoding;

/// The header is within this many bytes.
const HEAD_BYTES: usize = 4_096;

/// Each encoding, with words in the headers of the languages that use it.
static CODE_PAGES: [(&Encoding, &str); 12] = [
    (
        encoding_rs::WINDOWS_1250,
        "nazwisko imię příjmení jméno priezvisko vezetéknév név prezime priimek prenume",
    ),
    (
        encoding_rs::WINDOWS_1251,
        "фамилия имя име фио прізвище піб прозвішча презиме студент",
    ),
    (
        encoding_rs::WINDOWS_1253,
        "επώνυμο επωνυμο όνομα ονομα ονοματεπώνυμο ονοματεπωνυμο",
    ),
    (encoding_rs::WINDOWS_1254, "soyad soyadı soyadi öğrenci"),
    (encoding_rs::WINDOWS_1255, "שם"),
    (encoding_rs::WINDOWS_1256, "الاسم اسم"),
    (
        encoding_rs::WINDOWS_1257,
        "pavardė vardas uzvārds vārds perekonnanimi eesnimi",
    ),
    (encoding_rs::WINDOWS_874, "ชื่อ นามสกุล"),
    (
        encoding_rs::SHIFT_JIS,
        "氏名 学生氏名 名前 学籍番号 学生番号 メールアドレス",
    ),
    (encoding_rs::GBK, "姓名 学生姓名 姓氏 名字 学号"),
    (encoding_rs::BIG5, "姓名 學生姓名 姓氏 名字 學號"),
    (encoding_rs::EUC_KR, "성명 이름 학번"),
];

/// The encoding in which the file has a known header.
pub(super) fn detect(bytes: &[u8]) -> Option<&'static Encoding> {
    CODE_PAGES.iter().find_map(|&(encoding, headers)| {
        let (head, _) = encoding.decode_without_bom_handling(&bytes[..bytes.len().min(HEAD_BYTES)]);
        let head = head.to_lowercase().replace('.', "");
        let mut words = head.split(|c: char| c.is_ascii() && !c.is_ascii_alphabetic());
        words
            .any(|word| headers.split(' ').any(|header| header == word))
            .then_some(encoding)
    })
}
