//! The replicated account, which shows why order matters.
//!
//! Adding 100.00 and adding one per cent do not commute. Replicas that apply the same changes in
//! different orders end with different balances.

use borsh::BorshSerialize;
use lightcone_base::json::{JsonValue, Payload};

/// The initial balance in cents: 1000.00.
pub(crate) const INITIAL_BALANCE: i64 = 100_000;

/// Balances saturate at plus or minus this many cents: the largest integer that all JSON parsers
/// read exactly.
pub(crate) const BALANCE_MAX: i64 = (1 << 53) - 1;

/// Maximum amount that one message may add or subtract, in cents. Far more than any example needs.
pub(crate) const ADD_MAX: i64 = 1_000_000_000_000;

/// Maximum percentage that one message may add. The minimum is -100.
pub(crate) const PERCENT_MAX: i64 = 10_000;

/// What a message does to the account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum BalanceChange {
    /// Adds an amount in cents.
    Add(i64),
    /// Adds a percentage of the balance, rounded down to whole cents.
    Percent(i64),
}

/// The balance after a change.
pub(crate) fn apply_change(balance: i64, change: Option<BalanceChange>) -> i64 {
    let old = i128::from(balance);
    let max = i128::from(BALANCE_MAX);
    let new = match change {
        None => old,
        Some(BalanceChange::Add(cents)) => old + i128::from(cents),
        Some(BalanceChange::Percent(percent)) => old + (old * i128::from(percent)).div_euclid(100),
    };
    new.clamp(-max, max) as i64
}

/// Parses a payload such as `{"add":100}` or `{"mul_percent":1}`, and with `text_amounts` one such
/// as `"deposit 100"`. Other payloads do not affect the account.
pub(crate) fn parse_change(
    payload: &Payload,
    text_amounts: bool,
) -> Result<Option<BalanceChange>, String> {
    if text_amounts && let Ok(text) = JsonValue::parse(payload.json()).and_then(|doc| doc.string())
    {
        return parse_text(&text);
    }

    // A change is an object with exactly one known key, whose value is a number.
    let Ok(mut object) = JsonValue::parse(payload.json()).and_then(|doc| doc.object()) else {
        return Ok(None);
    };
    let keys = object.keys();
    let [key] = keys.as_slice() else {
        return Ok(None);
    };
    let (min, max, unit) = match key.as_str() {
        "add" => (-ADD_MAX, ADD_MAX, "cents"),
        "mul_percent" => (-100, PERCENT_MAX, "per cent"),
        _ => return Ok(None),
    };
    let Some(value) = object.take(key).and_then(|doc| doc.payload().ok()) else {
        return Ok(None);
    };
    let is_number = value
        .json()
        .starts_with(|c: char| c == '-' || c.is_ascii_digit());
    if !is_number {
        return Ok(None);
    }

    match parse_integer(value.json()).filter(|n| (min..=max).contains(n)) {
        Some(n) if key == "add" => Ok(Some(BalanceChange::Add(n))),
        Some(n) => Ok(Some(BalanceChange::Percent(n))),
        None => Err(format!(
            "{key} takes whole {unit} from {min} to {max}, found {}",
            value.json()
        )),
    }
}

/// Parses one amount and the words that say what to do with it. A text with any other word is an
/// ordinary message.
fn parse_text(text: &str) -> Result<Option<BalanceChange>, String> {
    // Make signs words of their own: "Add $2.50" becomes "add 2.50", and "+1%" becomes "+ 1 %".
    let spaced = text
        .to_lowercase()
        .replace(['$', '€', '£', '(', ')'], " ")
        .replace('%', " % ")
        .replace('+', " + ")
        .replace('-', " - ");

    let mut adds = false;
    let mut subtractions = 0;
    let mut is_percent = false;
    let mut amounts = Vec::new();
    for word in spaced.split_whitespace() {
        let is_amount = word
            .chars()
            .all(|c| c.is_ascii_digit() || c == '.' || c == ',');
        match word.strip_suffix('s').unwrap_or(word) {
            "deposit" | "add" | "credit" | "interest" | "+" => adds = true,
            "withdraw" | "subtract" | "deduct" | "debit" | "-" => subtractions += 1,
            "%" | "percent" => is_percent = true,
            "dollar" | "euro" | "pound" | "to" | "from" | "the" | "account" => {}
            _ if is_amount => amounts.push(word),
            _ => return Ok(None),
        }
    }

    // One subtracting word overrides the adding ones, as in "add -5". Two are ambiguous.
    let (amount, sign) = match (&amounts[..], subtractions) {
        ([amount], 0) if adds => (amount, 1),
        ([amount], 1) => (amount, -1),
        _ => return Ok(None),
    };

    match parse_hundredths(amount).map(|n| sign * n) {
        Some(cents) if !is_percent => Ok(Some(BalanceChange::Add(cents))),
        Some(n) if n % 100 == 0 && (-100..=PERCENT_MAX).contains(&(n / 100)) => {
            Ok(Some(BalanceChange::Percent(n / 100)))
        }
        _ if is_percent => Err(format!(
            "expected a whole percentage from -100 to {PERCENT_MAX}, found {text:?}"
        )),
        _ => Err(format!(
            "expected an amount such as 1000 or 2.50, up to {}, found {text:?}",
            format_cents(ADD_MAX)
        )),
    }
}

/// For an ordinary message such as "apply 5% interest", the words of it that would be a change.
pub(crate) fn without_other_words(text: &str) -> Option<String> {
    let is_change = |text: &str| matches!(parse_text(text), Ok(Some(_)));
    // A word is known if it can stand in some change, as an amount or beside one.
    let is_known = |word: &&str| {
        let with = |rest| parse_text(&format!("{word} {rest}")) != Ok(None);
        with("add") || with("add 1")
    };
    let known = Vec::from_iter(text.split_whitespace().filter(is_known)).join(" ");
    (parse_text(text) == Ok(None) && is_change(&known)).then_some(known)
}

/// The number in a text such as "interest 1", which adds 1.00 although it may mean 1%.
pub(crate) fn interest_without_unit(text: &str) -> Option<&str> {
    let lower = text.to_lowercase();
    let currencies = ["$", "€", "£", "dollar", "euro", "pound"];
    let lacks_unit = matches!(parse_text(text), Ok(Some(BalanceChange::Add(_))))
        && !currencies.iter().any(|currency| lower.contains(currency));
    let mut numbers = text.split(|c: char| !c.is_ascii_digit() && c != '.');
    if lower.contains("interest") && lacks_unit {
        numbers.find(|number| !number.is_empty())
    } else {
        None
    }
}

/// Parses `2.5` as 250.
fn parse_hundredths(text: &str) -> Option<i64> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    let hundredths = format!("{whole}{decimals:0<2}").parse().ok()?;
    (decimals.len() <= 2 && hundredths <= ADD_MAX).then_some(hundredths)
}

/// A random payload, usually an account change whose order matters.
pub(crate) fn random_payload(bits: u64) -> Payload {
    let kind = bits % 8;
    let magnitude = (bits >> 8) % 9 + 1;
    let json = match kind {
        0..=3 => format!("{{\"add\":{}}}", magnitude * 1000),
        4..=6 => format!("{{\"mul_percent\":{magnitude}}}"),
        _ => format!("\"note {magnitude}\""),
    };
    Payload::from_json(&json).expect("a generated payload is valid JSON")
}

/// Parses a signed integer from JSON text.
fn parse_integer(text: &str) -> Option<i64> {
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => (-1, digits),
        None => (1, text),
    };
    let magnitude = JsonValue::parse(digits)
        .and_then(|doc| doc.int(0, ADD_MAX as u64))
        .ok()?;
    Some(sign * magnitude as i64)
}

/// Formats cents as `1010.00`.
pub(crate) fn format_cents(cents: i64) -> String {
    let sign = if cents < 0 { "-" } else { "" };
    let magnitude = cents.unsigned_abs();
    format!("{sign}{}.{:02}", magnitude / 100, magnitude % 100)
}

/// Formats a change as `+1.00` or `+1 %`.
pub(crate) fn format_change(change: BalanceChange) -> String {
    let plus = |n: i64| if n < 0 { "" } else { "+" };
    match change {
        BalanceChange::Add(cents) => format!("{}{}", plus(cents), format_cents(cents)),
        BalanceChange::Percent(percent) => format!("{}{percent} %", plus(percent)),
    }
}
