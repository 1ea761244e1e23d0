//! The encodings in which Excel saves CSV files outside Western Europe. Such a file does not name its encoding, but
//! the language of its header does.

/// The header is within this many bytes.
const HEAD_BYTES: usize = 4_096;

pub(super) struct CodePage {
    pub number: u16,
    /// Words in the headers of the languages that use it.
    headers: &'static str,
    /// The characters of the bytes from 0x80, with `?` for an unused byte.
    upper_half: &'static str,
}

static CODE_PAGES: [CodePage; 8] = [
    CodePage {
        number: 1250,
        headers: "nazwisko imię příjmení jméno priezvisko vezetéknév név prezime priimek prenume",
        upper_half: "€?‚?„…†‡?‰Š‹ŚŤŽŹ?‘’“”•–—?™š›śťžź\u{a0}ˇ˘Ł¤Ą¦§¨©Ş«¬\u{ad}®Ż°±˛ł´µ¶·¸ąş»Ľ˝ľżŔÁÂĂÄĹĆ\
                     ÇČÉĘËĚÍÎĎĐŃŇÓÔŐÖ×ŘŮÚŰÜÝŢßŕáâăäĺćçčéęëěíîďđńňóôőö÷řůúűüýţ˙",
    },
    CodePage {
        number: 1251,
        headers: "фамилия имя име фио прізвище піб прозвішча презиме студент",
        upper_half: "ЂЃ‚ѓ„…†‡€‰Љ‹ЊЌЋЏђ‘’“”•–—?™љ›њќћџ\u{a0}ЎўЈ¤Ґ¦§Ё©Є«¬\u{ad}®Ї°±Ііґµ¶·ё№є»јЅѕїАБВГДЕЖ\
                     ЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯабвгдежзийклмнопрстуфхцчшщъыьэюя",
    },
    CodePage {
        number: 1253,
        headers: "επώνυμο επωνυμο όνομα ονομα ονοματεπώνυμο ονοματεπωνυμο",
        upper_half: "€?‚ƒ„…†‡?‰?‹?????‘’“”•–—?™?›????\u{a0}΅Ά£¤¥¦§¨©?«¬\u{ad}®―°±²³΄µ¶·ΈΉΊ»Ό½ΎΏΐΑΒΓΔΕΖ\
                     ΗΘΙΚΛΜΝΞΟΠΡ?ΣΤΥΦΧΨΩΪΫάέήίΰαβγδεζηθικλμνξοπρςστυφχψωϊϋόύώ?",
    },
    CodePage {
        number: 1254,
        headers: "soyad soyadı soyadi öğrenci",
        upper_half: "€?‚ƒ„…†‡ˆ‰Š‹Œ????‘’“”•–—˜™š›œ??Ÿ\u{a0}¡¢£¤¥¦§¨©ª«¬\u{ad}®¯°±²³´µ¶·¸¹º»¼½¾¿ÀÁÂÃÄÅÆ\
                     ÇÈÉÊËÌÍÎÏĞÑÒÓÔÕÖ×ØÙÚÛÜİŞßàáâãäåæçèéêëìíîïğñòóôõö÷øùúûüışÿ",
    },
    CodePage {
        number: 1255,
        headers: "שם",
        upper_half: "€?‚ƒ„…†‡ˆ‰?‹?????‘’“”•–—˜™?›????\u{a0}¡¢£₪¥¦§¨©×«¬\u{ad}®¯°±²³´µ¶·¸¹÷»¼½¾¿\u{5b0}\
                     \u{5b1}\u{5b2}\u{5b3}\u{5b4}\u{5b5}\u{5b6}\u{5b7}\u{5b8}\u{5b9}?\u{5bb}\u{5bc}\u{5bd}\
                     ־\u{5bf}׀\u{5c1}\u{5c2}׃װױײ׳״???????אבגדהוזחטיךכלםמןנסעףפץצקרשת??\u{200e}\u{200f}\
                     ?",
    },
    CodePage {
        number: 1256,
        headers: "الاسم اسم",
        upper_half: "€پ‚ƒ„…†‡ˆ‰ٹ‹Œچژڈگ‘’“”•–—ک™ڑ›œ\u{200c}\u{200d}ں\u{a0}،¢£¤¥¦§¨©ھ«¬\u{ad}®¯°±²³´µ¶·¸\
                     ¹؛»¼½¾؟ہءآأؤإئابةتثجحخدذرزسشصض×طظعغـفقكàلâمنهوçèéêëىيîïًٌٍَôُِ÷ّùْûü\u{200e}\u{200f}\
                     ے",
    },
    CodePage {
        number: 1257,
        headers: "pavardė vardas uzvārds vārds perekonnanimi eesnimi",
        upper_half: "€?‚?„…†‡?‰?‹?¨ˇ¸?‘’“”•–—?™?›?¯˛?\u{a0}?¢£¤?¦§Ø©Ŗ«¬\u{ad}®Æ°±²³´µ¶·ø¹ŗ»¼½¾æĄĮĀĆÄÅĘ\
                     ĒČÉŹĖĢĶĪĻŠŃŅÓŌÕÖ×ŲŁŚŪÜŻŽßąįāćäåęēčéźėģķīļšńņóōõö÷ųłśūüżž˙",
    },
    CodePage {
        number: 874,
        headers: "ชื่อ นามสกุล",
        upper_half: "€????…???????????‘’“”•–—????????\u{a0}กขฃคฅฆงจฉชซฌญฎฏฐฑฒณดตถทธนบปผฝพฟภมยรฤลฦวศษสห\
                     ฬอฮฯะ\u{e31}าำ\u{e34}\u{e35}\u{e36}\u{e37}\u{e38}\u{e39}\u{e3a}????฿เแโใไๅๆ\u{e47}\
                     \u{e48}\u{e49}\u{e4a}\u{e4b}\u{e4c}\u{e4d}\u{e4e}๏๐๑๒๓๔๕๖๗๘๙๚๛????",
    },
];

impl CodePage {
    /// The code page in which the file has a known header.
    pub(super) fn detect(bytes: &[u8]) -> Option<&'static CodePage> {
        CODE_PAGES.iter().find(|page| {
            let head = page.decode(&bytes[..bytes.len().min(HEAD_BYTES)]).to_lowercase().replace('.', "");
            let mut words = head.split(|c: char| c.is_ascii() && !c.is_ascii_alphabetic());
            words.any(|word| page.headers.split(' ').any(|header| header == word))
        })
    }

    pub(super) fn decode(&self, bytes: &[u8]) -> String {
        let characters: Vec<char> = ('\0'..='\x7f').chain(self.upper_half.chars()).collect();
        bytes.iter().map(|&byte| characters[usize::from(byte)]).collect()
    }
}

#[test]
fn every_byte_has_a_character() {
    assert!(CODE_PAGES.iter().all(|page| page.upper_half.chars().count() == 128));
}
