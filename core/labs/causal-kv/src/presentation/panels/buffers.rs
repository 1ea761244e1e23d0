//! The panel that shows what each node holds back.

use crate::presentation::labels::{format_request, format_write};
use crate::protocol::{CausalKv, Ctx, Version, node_state};
use lightcone_base::clock::format_vector;
use lightcone_lab_common::chips::{ROWS_MAX, dash, process_header};
use lightcone_lab_common::delivery_log::DeliveryLog;
use lightcone_lab_common::held_back::ItemHues;
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use lightcone_trace::hints::Hue;

/// The writes and requests that a node holds back, each with the clock that it needs.
fn held_items(
    ctx: &Ctx,
    me: NodeId,
    process: &ProcessView<'_, CausalKv>,
    hues: &ItemHues,
) -> Vec<(Chip, Vec<u32>)> {
    let Some(node) = node_state(process) else {
        return Vec::new();
    };
    let mut items = Vec::new();
    for (i, held) in node.buffer.iter().enumerate() {
        let version = &held.version;
        let mut needs = held.version.deps.to_vec();
        // A write also needs its origin's previous write.
        let own = &mut needs[usize::from(version.origin)];
        *own = (*own).max(version.seq - 1);
        let chip = Chip::new(
            format_write(version, Quoting::Off),
            ChipStyle::Soft,
            hues.of(version.id()),
        );
        items.push((chip.with_question(Topic::Held.about(me, i)), needs));
    }
    for (i, waiter) in node.waiting.iter().enumerate() {
        let text = format!(
            "{}: {}",
            ctx.name(waiter.client),
            format_request(&waiter.operation)
        );
        let chip =
            Chip::new(text, ChipStyle::Soft, Hue::Amber).with_question(Topic::Waiting.about(me, i));
        items.push((chip, waiter.deps.to_vec()));
    }
    items
}

/// Names the first write that a node needs and has not applied.
fn describe_missing(
    ctx: &Ctx,
    nodes: &[ProcessView<'_, CausalKv>],
    me: NodeId,
    needs: &[u32],
) -> Option<String> {
    let clock = &nodes[usize::from(me)].durable.replica.clock;
    let origin = needs
        .iter()
        .zip(clock)
        .position(|(required, actual)| required > actual)?;
    let id = (origin as NodeId, clock[origin] + 1);
    let write = nodes[origin]
        .durable
        .log
        .iter_from(0)
        .rfind(|version| version.id() == id);
    let content = write
        .map(|version| format!(", {}", format_write(version, Quoting::Off)))
        .unwrap_or_default();
    Some(format!(
        "{} is missing {}'s write {}{content}.",
        ctx.name(me),
        ctx.name(id.0),
        id.1
    ))
}

pub(super) fn panel(
    ctx: &Ctx,
    nodes: &[ProcessView<'_, CausalKv>],
    log: &DeliveryLog<'_, Version>,
    hues: &ItemHues,
) -> Panel {
    let mut rows = Vec::new();
    let mut missing = None;
    let mut longest = 0;
    for (me, process) in (0..).zip(nodes) {
        let header = process_header(ctx, nodes, me);
        let clock = vec![Chip::text(format_vector(&process.durable.replica.clock))];
        let items = held_items(ctx, me, process, hues);
        longest = longest.max(items.len());
        if items.is_empty() {
            rows.push(ChipRow::new(vec![
                header.clone(),
                vec![Chip::muted("Empty")],
                dash(),
                clock.clone(),
            ]));
        }
        for (chip, needs) in items.into_iter().take(ROWS_MAX) {
            let is_current = missing.is_none() && {
                missing = describe_missing(ctx, nodes, me, &needs);
                missing.is_some()
            };
            let needs = Chip::new(format_vector(&needs), ChipStyle::Bold, Hue::Amber)
                .with_question(chip.why);
            rows.push(ChipRow {
                cells: vec![header.clone(), vec![chip], vec![needs], clock.clone()],
                is_current,
                event: None,
            });
        }
    }
    let conclusion = match longest {
        0 => log.describe_empty_queues(),
        1..=ROWS_MAX => missing.unwrap_or_default(),
        _ => format!("Only the first {ROWS_MAX} items of each buffer are shown."),
    };
    let caption =
        "Replicated writes and client requests that wait until the node's clock has caught up.";
    Panel::chips(
        "Buffers",
        caption,
        &["Node", "Held back", "Needs", "Has"],
        rows,
        conclusion,
    )
}
