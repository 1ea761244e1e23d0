//! The panel that shows each session's remaining time on the leader's clock.

use super::current_leader;
use crate::protocol::client::ConnectionState;
use crate::protocol::server::Role;
use crate::protocol::server::sessions::TrackedSession;
use crate::protocol::{Ctx, ZkLock, as_client};
use lightcone_base::json::millis_text;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::frame::{CellStyle, MatrixCell, MatrixRow, Panel};

/// Number of columns in a session's bar.
const BAR_COLUMNS: u64 = 10;

/// A bar for each session.
pub(crate) fn panel(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Panel {
    let title = "Sessions".to_string();
    let Some((me, leader)) = current_leader(ctx, processes) else {
        let caption = "There is no leader, so sessions cannot expire.".into();
        return Panel::Matrix {
            title,
            says: caption,
            columns: Vec::new(),
            rows: Vec::new(),
        };
    };
    let Role::Leading(leader_state) = &leader.role else {
        unreachable!("current_leader returns only a leading server")
    };

    // All bars share the scale of the longest timeout.
    let session_us = ctx
        .setup
        .per_client
        .iter()
        .map(|client| client.session_us)
        .max()
        .unwrap_or(1);
    let all_equal = ctx
        .setup
        .per_client
        .iter()
        .all(|client| client.session_us == session_us);

    let mut rows = Vec::new();
    for (&session, tracked) in &leader_state.sessions {
        let client = leader_state.client_of(session);
        let head = match client {
            Some(client) => format!("{session} {}", ctx.name(client)),
            None => session.to_string(),
        };
        let status = connection_status(processes, client, session);
        let caption = if all_equal {
            status.into()
        } else {
            let timeout_ms = millis_text(tracked.setup.session_us);
            format!("{status}, timeout {timeout_ms} ms")
        };
        rows.push(MatrixRow {
            head,
            says: caption,
            tone: None,
            cells: Vec::from_iter(bar(tracked, leader.last_step_us, session_us)),
            pins: Vec::new(),
            why: None,
        });
    }

    // Label only the middle and last columns; there is no room for more.
    let column = |part: u64| {
        let is_labelled = (part * 2).is_multiple_of(BAR_COLUMNS);
        if is_labelled {
            millis_text(session_us * part / BAR_COLUMNS / 1000 * 1000)
        } else {
            String::new()
        }
    };
    let timeout = if all_equal {
        format!("{} ms", millis_text(session_us))
    } else {
        "own".into()
    };
    Panel::Matrix {
        title,
        says: format!(
            "Time remaining on each session's {} timeout, as seen by {}. Any message from the \
             client resets it.",
            timeout,
            ctx.name(me)
        ),
        columns: (1..=BAR_COLUMNS).map(column).collect(),
        rows,
    }
}

/// The state of a session as its client sees it.
fn connection_status(
    processes: &[ProcessView<'_, ZkLock>],
    client: Option<NodeId>,
    session: u32,
) -> &'static str {
    let Some(client) = client.and_then(|id| as_client(&processes[usize::from(id)])) else {
        return "client is down";
    };
    if client.session != session {
        "client left this session"
    } else if client.state == ConnectionState::Connected {
        "connected"
    } else {
        "client is reconnecting"
    }
}

/// The time that a session has left, on a scale that ends at `scale_us`.
fn bar(session: &TrackedSession, now_us: u64, scale_us: u64) -> Option<MatrixCell> {
    let remaining_us = session.expires_us().saturating_sub(now_us);
    let columns = |whole_us| (remaining_us * BAR_COLUMNS).div_ceil(whole_us);
    let expires_soon = columns(session.setup.session_us) <= BAR_COLUMNS / 3;
    let text = format!("{} ms", remaining_us / 1000);
    (remaining_us > 0).then(|| MatrixCell {
        word: format!("{text} left"),
        text,
        span: columns(scale_us).min(BAR_COLUMNS) as u16,
        tone: Some(if expires_soon { 1 } else { 2 }),
        look: CellStyle::Solid,
        was: None,
        why: None,
    })
}
