//! Adds to a finished PNG what its encoder leaves out.

pub(super) const SIGNATURE: &[u8] = b"\x89PNG";
/// The signature and the header chunk come first, and have a fixed length.
const HEADER_END: usize = 33;
const WIDTH_AT: usize = 16;
/// A chunk has its length, its type and a checksum besides its data.
const CHUNK_OVERHEAD: usize = 12;
const PHYSICAL_SIZE_TYPE: &[u8] = b"pHYs";
const UNIT_METRE: u8 = 1;

/// States how wide a PNG is on paper, so that a word processor inserts it at that size.
pub fn with_printed_width(mut png: Vec<u8>, millimetres: Option<f32>) -> Vec<u8> {
    let (Some(millimetres), Some(width_px)) = (millimetres, number_at(&png, WIDTH_AT)) else {
        return png;
    };
    if !png.starts_with(SIGNATURE) || png.len() < HEADER_END {
        return png;
    }
    remove_chunk(&mut png, PHYSICAL_SIZE_TYPE);

    // Rounded up, so that the picture is never wider than the text.
    let per_metre = (f64::from(width_px) * 1_000.0 / f64::from(millimetres)).ceil() as u32;
    let density = per_metre.to_be_bytes();
    let body = [PHYSICAL_SIZE_TYPE, &density, &density, &[UNIT_METRE]].concat();
    png.splice(HEADER_END..HEADER_END, chunk(&body));
    png
}

fn number_at(png: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*png.get(at..)?.first_chunk()?))
}

fn remove_chunk(png: &mut Vec<u8>, chunk_type: &[u8]) {
    let mut at = HEADER_END;
    while let Some(length) = number_at(png, at) {
        let end = at.saturating_add(length as usize + CHUNK_OVERHEAD);
        if end <= png.len() && png[at + 4..].starts_with(chunk_type) {
            png.drain(at..end);
            return;
        }
        at = end;
    }
}

/// `body` is the chunk's type and its data.
pub(super) fn chunk(body: &[u8]) -> Vec<u8> {
    let length = body.len() as u32 - 4;
    [&length.to_be_bytes(), body, &crc(body).to_be_bytes()].concat()
}

pub(super) fn crc(bytes: &[u8]) -> u32 {
    let mut crc = flate2::Crc::new();
    crc.update(bytes);
    crc.sum()
}
