//! Animated PNG (APNG), for viewers that do not support animated SVG.

use crate::picture::{WRITE_ERROR, load_fonts, render_svg};
use crate::terminal::Failure;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::write::svg::END_PAUSE_SECONDS;
use resvg::tiny_skia::Pixmap;

/// Frames per second.
const FRAMES_PER_SECOND: u32 = 12;

/// A rectangle of pixels.
#[derive(Clone, Copy)]
struct Region {
    left: u32,
    top: u32,
    width: u32,
    height: u32,
}

/// Writes the animation. Viewers without APNG support show the complete picture.
pub(crate) fn encode(
    scene: &Scene,
    theme: Theme,
    seconds: u32,
    scale: f32,
) -> Result<Vec<u8>, Failure> {
    let fonts = load_fonts(scene);
    let render_at = |part: f32| {
        render_svg(
            &svg::write_plain(&svg::animation_frame(scene, part), theme, ""),
            &fonts,
            scale,
        )
    };
    let frame_count = seconds * FRAMES_PER_SECOND;
    let full_frame = render_at(1.0)?;
    let mut out = Vec::new();
    let mut encoder = png::Encoder::new(&mut out, full_frame.width(), full_frame.height());
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_animated(frame_count + 1, 0)?;
    encoder.set_sep_def_img(true)?;
    let mut writer = encoder.write_header()?;
    let full_region = Region {
        left: 0,
        top: 0,
        width: full_frame.width(),
        height: full_frame.height(),
    };
    writer.write_image_data(&rgb_bytes(&full_frame, full_region))?;
    let mut previous: Option<Pixmap> = None;
    for i in 0..=frame_count {
        let picture = render_at(i as f32 / frame_count as f32)?;
        // Only what has changed is written.
        let region = previous
            .as_ref()
            .map_or(full_region, |previous| changed_region(previous, &picture));
        let pause_ms = if i == frame_count {
            (END_PAUSE_SECONDS * 1_000.0) as u16
        } else {
            0
        };
        writer.set_frame_delay(1_000 / FRAMES_PER_SECOND as u16 + pause_ms, 1_000)?;
        // Reset the position first: the encoder checks the frame's bounds after every call.
        writer.reset_frame_position()?;
        writer.set_frame_dimension(region.width, region.height)?;
        writer.set_frame_position(region.left, region.top)?;
        writer.write_image_data(&rgb_bytes(&picture, region))?;
        previous = Some(picture);
    }
    writer.finish()?;
    Ok(out)
}

/// The RGB bytes of a region. The background is opaque, so no alpha is needed.
fn rgb_bytes(picture: &Pixmap, region: Region) -> Vec<u8> {
    let Region {
        left,
        top,
        width,
        height,
    } = region;
    let line =
        |y: u32| &picture.pixels()[(y * picture.width() + left) as usize..][..width as usize];
    (top..top + height)
        .flat_map(line)
        .flat_map(|pixel| [pixel.red(), pixel.green(), pixel.blue()])
        .collect()
}

/// The bounding box of the differences between two frames, or one pixel if they are equal.
fn changed_region(previous: &Pixmap, current: &Pixmap) -> Region {
    let width = current.width() as usize;
    let mut left = u32::MAX;
    let mut right = 0;
    let mut top = u32::MAX;
    let mut bottom = 0;
    for (y, (old, new)) in previous
        .pixels()
        .chunks(width)
        .zip(current.pixels().chunks(width))
        .enumerate()
    {
        let Some(first) = old.iter().zip(new).position(|(a, b)| a != b) else {
            continue;
        };
        let last = old
            .iter()
            .zip(new)
            .rposition(|(a, b)| a != b)
            .unwrap_or(first);
        (left, right) = (left.min(first as u32), right.max(last as u32));
        (top, bottom) = (top.min(y as u32), y as u32);
    }
    if left > right {
        return Region {
            left: 0,
            top: 0,
            width: 1,
            height: 1,
        };
    }
    Region {
        left,
        top,
        width: right - left + 1,
        height: bottom - top + 1,
    }
}

impl From<png::EncodingError> for Failure {
    fn from(error: png::EncodingError) -> Failure {
        Failure::Input(format!("{WRITE_ERROR}: {error}"))
    }
}
