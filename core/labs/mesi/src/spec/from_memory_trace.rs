//! Converts the start of a memory trace into a scenario, to show the messages behind the counters.

use crate::protocol::setup::{CACHES_MAX, CACHES_MIN};
use lightcone_base::json::{JsonObject, millis_text};
use lightcone_coherence::{AccessList, CacheConfig, WRITE_POLICIES};

/// Maximum number of accesses converted, to keep the run and the file readable.
const ACCESSES_MAX: usize = 300;
const DELAY_US: u64 = 1_000;
/// Interval between accesses. At default latencies it exceeds the slowest access, including a
/// write-back, so the bus preserves the order of the trace.
const INTERVAL_US: u64 = 50_000;

/// The scenario as JSON.
pub(crate) fn scenario_json(accesses: &AccessList, config: CacheConfig) -> Result<String, String> {
    let CacheConfig {
        size,
        ways,
        line,
        family,
        supplier,
    } = config;
    let processors = accesses.processors() as u64;
    if processors > CACHES_MAX {
        return Err(format!(
            "the simulated bus supports at most {CACHES_MAX} caches, but this trace needs \
             {processors}"
        ));
    }
    let caches = processors.max(CACHES_MIN);
    let mut setup = JsonObject::new();
    setup
        .int("caches", caches)
        .int("size", size)
        .int("ways", ways)
        .int("line", line);
    let (protocol, write) = family.settings();
    setup.text("protocol", &protocol);
    // Omit default settings.
    if write != WRITE_POLICIES[0] {
        setup.text("write", write);
    }
    if supplier != family.usual_supplier() {
        setup.text("supplier", supplier.name());
    }
    let count = accesses.len().min(ACCESSES_MAX);
    if accesses
        .iter()
        .take(count)
        .any(|access| access.escape.is_some())
    {
        return Err(
            "the simulated bus supports only reads and writes, but this trace uses Dinero label 3 \
             or 4"
                .into(),
        );
    }
    let actions = accesses.iter().take(count).enumerate().map(|(i, access)| {
        let mut args = JsonObject::new();
        args.text("key", &format!("{:#x}", access.address));
        if access.write {
            // The value identifies the access that wrote it.
            args.int("value", i as u64 + 1);
        }
        let mut request = JsonObject::new();
        request
            .text("node", &format!("C{}", access.processor + 1))
            .text("op", if access.write { "write" } else { "read" });
        let request = request.raw("args", &args.end()).end();
        let action = JsonObject::new().raw("request", &request).end();
        JsonObject::new()
            .raw("at_ms", &millis_text((i as u64 + 1) * INTERVAL_US))
            .raw("act", &action)
            .end()
    });
    let mut o = JsonObject::new();
    o.text("format", "lightcone/1")
        .text("lab", crate::spec::SPEC.id)
        .text("title", "The beginning of a memory trace");
    o.int("seed", 1).raw("setup", &setup.end());
    o.raw(
        "network",
        &JsonObject::new()
            .raw("delay_ms", &millis_text(DELAY_US))
            .end(),
    );
    o.list("acts", actions)
        .raw("until_ms", &millis_text((count as u64 + 2) * INTERVAL_US));
    Ok(o.end())
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_coherence::Supplier;
    use lightcone_coherence::{CoherenceProtocol, SnoopingBus};
    use lightcone_memory_trace::{SharingPattern, TraceGenerator};

    fn counter_cells(run: &lightcone_engine::Run) -> Vec<String> {
        let panels = run.panels();
        let counters = panels.iter().find(|p| p.title() == "Counters");
        let Some(lightcone_trace::frame::Panel::Table { columns, rows, .. }) = counters else {
            panic!("there is a table of counters")
        };
        (0..columns.len())
            .flat_map(|cache| rows.iter().map(move |(_, cells)| cells[cache].text.clone()))
            .collect()
    }

    #[test]
    #[ignore = "long: cargo xtask test runs it"]
    fn simulated_bus_gives_the_same_counters_as_the_untimed_model() {
        for (pattern, name, _) in SharingPattern::ALL {
            let variants = CoherenceProtocol::ALL
                .into_iter()
                .flat_map(|f| [(f, Supplier::Cache), (f, Supplier::Memory)]);
            for ((family, supplier), processors) in variants.zip([3, 8].into_iter().cycle()) {
                if (family, supplier) == (CoherenceProtocol::Mesif, Supplier::Memory) {
                    continue;
                }
                let generator = TraceGenerator {
                    pattern,
                    count: 290,
                    processors,
                    write_percent: 40,
                    shared_percent: 60,
                    words: 40,
                    seed: 5,
                };
                let accesses = generator.accesses();
                let config = CacheConfig {
                    size: 256,
                    ways: 2,
                    line: 32,
                    family,
                    supplier,
                };
                let text = scenario_json(&accesses, config)
                    .expect("the cache geometry is within the limits");
                let run = lightcone_engine::run(crate::tests::parse(&text).expect("a scenario"));
                assert_eq!(run.violations(), [], "{name}");
                let mut system = SnoopingBus::new(
                    processors,
                    config
                        .geometry()
                        .expect("the cache geometry is within the limits"),
                    config.rules(),
                );
                for a in accesses.iter() {
                    system.access(a.processor, a.write, a.address);
                }
                let all: Vec<String> = system
                    .counters()
                    .iter()
                    .flat_map(|c| c.named_values_for(family))
                    .map(|(_, n)| n.to_string())
                    .collect();
                assert_eq!(counter_cells(&run), all, "{name} {config:?}");
            }
        }
    }

    #[test]
    fn too_many_processors_are_refused_and_long_traces_are_truncated() {
        let generator = TraceGenerator {
            pattern: SharingPattern::Mixed,
            count: 100,
            processors: 9,
            write_percent: 0,
            shared_percent: 0,
            words: 1,
            seed: 1,
        };
        let config = CacheConfig {
            size: 256,
            ways: 2,
            line: 32,
            family: CoherenceProtocol::Mesi,
            supplier: Supplier::Cache,
        };
        assert!(
            scenario_json(&generator.accesses(), config)
                .expect_err("too many")
                .contains("at most 8 caches")
        );
        let one = TraceGenerator {
            processors: 1,
            count: 1_000,
            ..generator
        }
        .accesses();
        let text =
            scenario_json(&one, config).expect("one processor has a neighbour that does nothing");
        assert_eq!(
            crate::tests::parse(&text).expect("a scenario").acts.len(),
            ACCESSES_MAX
        );
    }
}
