//! Predicts the effect of the timing settings.

use crate::protocol::Setup;
use lightcone_protocol::TimingAdvice;
use lightcone_spec::LinkSettings;
use lightcone_trace::frame::{Field, Highlight};

/// Estimates whether consumers acknowledge before the visibility timeout expires.
pub(crate) fn timing_advice(setup: &Setup, link: LinkSettings) -> TimingAdvice {
    let ms = |us: u64| format!("{} ms", us / 1000);
    let round_trip_us = 2 * link.delay.p95_us();
    // Processing, a round trip (possibly through a second broker) and a disk write.
    let time_to_ack_us = setup.process_us + 2 * round_trip_us + setup.disk_us;
    let numbers = vec![
        Field::new("visibility timeout", ms(setup.visibility_us)),
        Field::new(
            "time to acknowledge",
            format!("rarely over {}", ms(time_to_ack_us)),
        ),
        Field::new("crash detected", format!("after {}", ms(setup.suspect_us))),
        Field::new("round trip", format!("rarely over {}", ms(round_trip_us))),
    ];
    let (mark, description) = if setup.process_us >= setup.visibility_us && setup.accept_late_ack {
        (
            Highlight::Bad,
            "Processing takes longer than the visibility timeout, so another consumer may receive \
             the same message in the meantime.",
        )
    } else if setup.process_us >= setup.visibility_us {
        (
            Highlight::Bad,
            "Processing takes longer than the visibility timeout, so every acknowledgement is too \
             late and the message is redelivered repeatedly.",
        )
    } else if time_to_ack_us >= setup.visibility_us {
        (
            Highlight::Held,
            "Some acknowledgements arrive too late, so messages may be delivered twice.",
        )
    } else if round_trip_us >= setup.suspect_us {
        (
            Highlight::Bad,
            "Heartbeat delays exceed the failure detector's timeout, so healthy brokers are \
             suspected.",
        )
    } else {
        (
            Highlight::Plain,
            "Stable: a message is redelivered only after a failure.",
        )
    };
    TimingAdvice {
        title: "Timing",
        numbers,
        says: description.into(),
        mark,
    }
}
