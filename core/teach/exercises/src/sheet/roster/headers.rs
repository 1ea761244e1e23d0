//! The headers of class lists, in the languages that learning platforms and registrars commonly
//! use.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// What a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ColumnRole {
    FullName,
    /// The whole name, or the part that no other column has: "Name" is the last name beside
    /// "Vorname".
    Name,
    FirstName,
    /// As in Dutch names: "van der".
    LastNamePrefix,
    LastName,
    /// As in Spanish names.
    SecondLastName,
    Seed,
    StudentNumber,
    /// A number that may only count the rows.
    Number,
    /// An email address or a user name.
    Login,
}

/// The spellings are separated by spaces, and are in the form that [`normalise`] gives. These
/// headers decide the seeds of existing lists, so new ones belong in [`FURTHER_HEADERS`].
const HEADERS: [(ColumnRole, &str); 8] = [
    (
        ColumnRole::FullName,
        "fullname student students studentname nameofstudent displayname sortablename participant \
         learner lastnamefirstname firstnamelastname firstnamesurname vollstandigername \
         namevorname vornamenachname nachnamevorname teilnehmer teilnehmerin studentin \
         studierende studierender nomcomplet nomprenom nometprenom prenomnom etudiant eleve \
         nombrecompleto nombreyapellidos apellidosynombre estudiante alumno nomecompleto aluno \
         estudante studente nomeecognome cognomeenome volledigenaam imieinazwisko nazwiskoiimie \
         adsoyad adısoyadı фио студент піб ονοματεπωνυμο 姓名 学生姓名 學生姓名 氏名 성명",
    ),
    (
        ColumnRole::Name,
        "name names nom noms nombre nombres nome naam namn navn nimi nama jmeno nev isim 名前 \
         이름 שם الاسم",
    ),
    (
        ColumnRole::FirstName,
        "firstname firstnames first givenname givennames forename forenames vorname vornamen \
         prenom prenoms voornaam fornamn fornavn etunimi imie krestnijmeno keresztnev prenume \
         primeironome ad adı имя імя ονομα 名 名字",
    ),
    (
        ColumnRole::LastName,
        "lastname last surname familyname nachname familienname zuname nomdefamille apellido \
         apellidos cognome cognoms sobrenome apelido achternaam efternamn etternavn efternavn \
         sukunimi nazwisko prijmeni vezeteknev soyad soyadı фамилия прізвище επωνυμο 姓 姓氏 성",
    ),
    (ColumnRole::Seed, "seed seeds"),
    (
        ColumnRole::StudentNumber,
        "id idnumber idno studentid studentidnumber studentnumber studentno studentnr sid \
         sisuserid sisid userid uid orgdefinedid matriculationnumber matricno registrationnumber \
         regno rollno rollnumber candidatenumber matrikelnummer matrikelnr matrikel matrnr matnr \
         mtknr idnummer studentnummer studienummer numerodetudiant numeroetudiant netudiant \
         numerodidentification matricule numerodeid numerodeidentificacao matricula matricola \
         codiceidentificativo dni nia opiskelijanumero nralbumu numeralbumu nrindeksu \
         numerindeksu numerid ogrencino индивидуальныйномер 学号 學號 学籍番号 学生番号 학번",
    ),
    (
        ColumnRole::Number,
        "# № n no nr num number nummer numero lfdnr lp номер 序号 番号",
    ),
    (
        ColumnRole::Login,
        "email emailaddress mail username login loginid sisloginid netid emailadresse mailadresse \
         anmeldename benutzername courriel adressedecourriel correo correoelectronico \
         direcciondecorreo indirizzoemail enderecodeemail emailadres",
    ),
];

/// Headers that only count where [`HEADERS`] would give an incomplete name or miss the header row.
/// Most are from Moodle's language packs. Unlike there, a spelling may have accents, and `_` stands
/// for a space.
const FURTHER_HEADERS: [(ColumnRole, &str); 9] = [
    (
        ColumnRole::FullName,
        "apellidos_y_nombres nombres_y_apellidos nom_complet_de_l_utilisateur nominativo \
         họ_và_tên họ_tên nama_lengkap nama_mahasiswa nama_siswa koko_nimi täisnimi teljes_név \
         celé_meno celé_jméno ime_i_prezime prezime_i_ime puno_ime nume_şi_prenume \
         nume_și_prenume fullt_navn fulde_navn hela_namnet tam_adı полное_имя \
         фамилия_имя_отчество повне_ім_я пълно_име שם_מלא الاسم_كاملا الاسم_الكامل اسم_الطالب \
         نام_کامل نام_و_نام_خانوادگی ชื่อเต็ม ชื่อ_สกุล ชื่อ_นามสกุล 全名 学生氏名 名_姓 전체_이름",
    ),
    (ColumnRole::Name, "nume meno ime име نام ชื่อ नाम nom_d_usage"),
    (
        ColumnRole::FirstName,
        "fname rufname roepnaam vardas vārds eesnimi izena emri fornafn krstné_meno nama_depan \
         nama_pertama pangalan tên tên_đệm_và_tên enw_cyntaf céadainm imiona primer_nombre Անուն \
         სახელი аты שם_פרטי الاسم_الأول प्रथम_नाम",
    ),
    (
        ColumnRole::LastName,
        "lname family_names primer_apellido apellido_paterno apellido_1 primer_cognom último_nome \
         apelidos pavardė uzvārds perekonnanimi deitura mbiemri eftirnafn etternamn priezvisko \
         priimek prezime nama_akhir nama_belakang apelyido họ họ_đệm họ_lót họ_và_tên_đệm \
         họ_và_tên_lót cyfenw sloinne familiya nom_patronymique презиме прозвішча тегі Ազգանուն \
         გვარი שם_משפחה الاسم_الأخير اسم_العائلة نام_خانوادگی นามสกุล सरनेम",
    ),
    (
        ColumnRole::LastNamePrefix,
        "tussenvoegsel tussenvoegsels voorvoegsel voorvoegsels",
    ),
    (
        ColumnRole::SecondLastName,
        "segundo_apellido apellido_materno apellido_2 segon_cognom",
    ),
    (
        ColumnRole::StudentNumber,
        "uin puid emplid enrollment_no enrolment_number register_number matriculation nim npm \
         mssv mã_sv mã_số_id mã_sinh_viên neptun_kód učo code_étudiant id_numeris id_numurs \
         id_broj id_numarası öğrenci_numarası číslo_id număr_id número_id \
         número_de_identificación código_de_identificação tunnistenumero azonosítószám \
         identifikacijska_številka identifikacioni_broj идентификатор індивідуальний_номер \
         номер_зачетной_книжки αριθμός_ταυτότητας מספר_זיהוי الرقم_الجامعي รหัสนักศึกษา \
         เลขทะเบียนนักศึกษา id号码 識別號碼 idナンバー id_번호",
    ),
    (
        ColumnRole::Number,
        "s_no sl_no sr_no stt sıra_no №_п_п เลขที่",
    ),
    (
        ColumnRole::Login,
        "email_id e_post e_postadress sähköposti e_posta adres_e_mail adresse_e_mail \
         dirección_de_correo_electrónico адрес_электронной_почты почта メールアドレス 邮箱 \
         电子邮件 이메일",
    ),
];

/// Words that a form adds to a header, as in "What is your name?".
const QUESTION_WORDS: &str = "what is your please enter the ihr ihre dein deine votre";
/// Words that say whose name or number it is, as in "Student's first name".
const OWNER_WORDS: &str = "student students s of candidate participant learner legal official \
                           university campus school des der studierenden de del do da l etudiant \
                           alumno estudiante aluno studente студента";

/// Headers that are also people's names, or values in other columns.
const AMBIGUOUS_HEADERS: &str = "ad first last nama nev nia nimi no sid student";

/// A list that starts with one of these cells always has a header.
const CERTAIN_HEADERS: [&str; 8] = [
    "name",
    "names",
    "first name",
    "last name",
    "full name",
    "surname",
    "student",
    "seed",
];

/// How words in the headers of marks begin.
const GRADE_STEMS: &str =
    "point punkt score grade mark total quiz exam note nota bewertung calificacion";
/// The same for other numbers that may all differ without being student numbers.
const OTHER_NUMBER_STEMS: &str = "time zeit date datum birth geburt download geladen phone \
                                  telefon mobil year jahr postal zip plz";

/// The same for the numbers of an exam's variants.
const VARIANT_STEMS: &str = "varian warian вариант versi";

/// What gradebooks have in the name column of rows that are not students.
const SUMMARY_ROWS: &str = "pointspossible moglichepunkte pointspossibles puntosposibles puntipossibili pontospossiveis \
     total average overallaverage median summe gesamt durchschnitt mittelwert moyenne promedio \
     classaverage groupaverage gesamtdurchschnitt moyennegenerale promediogeneral endhissheet";
/// Words in rows that describe the columns or the students below, such as Google Classroom's "Date"
/// and "Points".
const LABEL_WORDS: &str = "date points total average students group section datum punkte anzahl \
                           gruppe groupe fecha puntos grupo";
/// Words in the headers of groups, which students may change during the term.
const GROUP_WORDS: &str = "group groups section sections team tutorial lab class cohort gruppe \
                           gruppen ubungsgruppe tutorium groupe groupes grupo grupos gruppo \
                           gruppi groep grupa grupp turma";
/// What a list has instead of a missing number.
const PLACEHOLDERS: &str = "na none null tba tbd unknown missing pending guest absent";

/// Accented letters, after their base letter.
const ACCENTS: [&str; 11] = [
    "aàáâãäåą",
    "cçč",
    "eèéêëęě",
    "gğ",
    "iìíîï",
    "nñń",
    "oòóôõöø",
    "rř",
    "uùúûü",
    "οό",
    "ωώ",
];

/// Lower-case letters and digits without accents, so that "E-Mail" is "email" and "Prénom" is
/// "prenom".
fn normalise(cell: &str) -> String {
    let base = |c: char| {
        ACCENTS
            .iter()
            .find(|row| row.contains(c))
            .and_then(|row| row.chars().next())
            .unwrap_or(c)
    };
    cell.to_lowercase()
        .chars()
        .filter(|c| c.is_alphanumeric() || "#№".contains(*c))
        .map(base)
        .collect()
}

/// The role of the column with this header. A remark in brackets is ignored.
pub(super) fn column_role(header: &str) -> Option<ColumnRole> {
    let forms = [header, header.split('(').next().unwrap_or(header)].map(normalise);
    let has_form = |words: &str| {
        words
            .split(' ')
            .any(|word| forms.iter().any(|form| form == word))
    };
    HEADERS
        .iter()
        .find(|(_, words)| has_form(words))
        .map(|(role, _)| *role)
}

fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| c.is_whitespace() || c.is_ascii_punctuation() || c == '’')
        .map(normalise)
}

fn is_among(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

/// Like [`column_role`], but also for further languages, longer wordings and headers in two
/// languages.
pub(super) fn likely_column_role(header: &str) -> Option<ColumnRole> {
    static FURTHER: LazyLock<BTreeMap<String, ColumnRole>> = LazyLock::new(|| {
        let spellings = |&(role, list): &(ColumnRole, &'static str)| {
            list.split(' ').map(move |w| (normalise(w), role))
        };
        FURTHER_HEADERS.iter().flat_map(spellings).collect()
    });
    let lookup = |text: &str| column_role(text).or_else(|| FURTHER.get(&normalise(text)).copied());

    // Try the whole header, and then each of its first two parts, as in "Name / Nom".
    let parts = header
        .split(['/', '\n', '('])
        .take(2)
        .filter(|part| *part != header);
    let mut candidates = [header].into_iter().chain(parts);
    column_role(header).or_else(|| {
        candidates.find_map(|text| lookup(text).or_else(|| role_without_filler(text, &lookup)))
    })
}

/// Looks a header up without its [`QUESTION_WORDS`], and then without its [`OWNER_WORDS`] too.
fn role_without_filler(
    header: &str,
    lookup: &dyn Fn(&str) -> Option<ColumnRole>,
) -> Option<ColumnRole> {
    let mut words: Vec<String> = words(header)
        .filter(|word| !is_among(QUESTION_WORDS, word))
        .collect();
    if let Some(role) = lookup(&words.concat()) {
        return Some(role);
    }
    words.retain(|word| !is_among(OWNER_WORDS, word));
    lookup(&words.concat())
}

/// Whether a text in the name column reads like a heading or a footer: "Group A", "Summer 2026",
/// "Room: 7".
pub(super) fn is_label(text: &str) -> bool {
    let is_year =
        |word: &String| word.len() == 4 && word.starts_with("20") && word.parse::<u16>().is_ok();
    let words: Vec<String> = words(text).collect();
    // Date is also a surname.
    let (labels, others): (Vec<_>, Vec<_>) =
        words.iter().partition(|word| is_among(LABEL_WORDS, word));
    let is_numbering = |word: &&String| word.len() < 2 || word.contains(char::is_numeric);
    text.contains(':')
        || words.iter().any(is_year)
        || !labels.is_empty() && others.iter().all(is_numbering)
}

pub(super) fn is_placeholder(cell: &str) -> bool {
    is_among(PLACEHOLDERS, &normalise(cell))
}

pub(super) fn is_ambiguous_header(cell: &str) -> bool {
    AMBIGUOUS_HEADERS
        .split(' ')
        .any(|word| cell.eq_ignore_ascii_case(word))
}

pub(super) fn is_certain_header(cell: &str) -> bool {
    CERTAIN_HEADERS.contains(&cell.to_lowercase().as_str())
}

fn has_word_starting_with(stems: &str, header: &str) -> bool {
    let mut words = header.split(|c: char| !c.is_alphanumeric()).map(normalise);
    words.any(|word| stems.split(' ').any(|stem| word.starts_with(stem)))
}

pub(super) fn is_grade_header(header: &str) -> bool {
    has_word_starting_with(GRADE_STEMS, header)
}

pub(super) fn is_measurement_header(header: &str) -> bool {
    is_grade_header(header) || has_word_starting_with(OTHER_NUMBER_STEMS, header)
}

pub(super) fn is_group_header(header: &str) -> bool {
    words(header).any(|word| is_among(GROUP_WORDS, &word))
}

pub(super) fn is_variant_header(header: &str) -> bool {
    has_word_starting_with(VARIANT_STEMS, header)
}

pub(super) fn is_summary_row(name: &str) -> bool {
    let name = normalise(name);
    SUMMARY_ROWS.split(' ').any(|word| word == name)
}
