//! An independent model of the protocols, driven by tables taken from the literature.
//!
//! It shares no code with the library: it has its own tables, data structures and counters. Both
//! the library's caches and those on the simulated bus are compared with it, access by access.
//!
//! - MSI, MESI: Culler & Singh 1999, §5.3.1 and §5.3.2 (Figures 5.13 and 5.15).
//! - MOESI: Sweazey & Smith 1986; the transitions of O as in Mainak Chaudhuri's course (NPTEL
//!   106104025, lecture 18: "M to O: on a BusRd/Flush (but no memory writeback)", "O to I: on
//!   CacheEvict/BusWB or {BusRdX, BusUpgr}", "O to M: on PrWr/BusUpgr", "at most one cache").
//! - MESIF: Goodman & Hum 2009: the most recent reader has F, and only F, E and M supply the line.
//! - Write-through, V and I: Culler & Singh 1999, §5.3.1 (Figure 5.4), without and with allocation.

use lightcone_coherence::{
    CacheGeometry, CoherenceConfig, CoherenceProtocol, SnoopingBus, Supplier, config_from_names,
};
use lightcone_core::engine::run;
use std::collections::BTreeMap;

use crate::common::{TestRng, parse_scenario, read_shared_data, scaled_cases};

/// Random accesses for each protocol.
const ACCESSES: u64 = 100_000;
/// Accesses per run on the simulated bus.
const ACCESSES_PER_RUN: u64 = 4_000;

/// Rows are states; columns are PrRd, PrWr, BusRd, BusRdX, BusUpgr, BusWr and evict. A cell holds
/// the next state and a bus transaction or an action: `give` the line to the other cache, `flush`
/// it to memory too, `lend` it if caches supply clean lines, or `write` it back. `E/S` means E for
/// the only holder, otherwise S.
const MSI: &str = "
    M: M, M, S flush, I flush, -, -, I write
    S: S, M BusUpgr, S lend, I lend, I, -, I
    I: S BusRd, M BusRdX, I, I, I, -, -";
const MESI: &str = "
    M: M, M, S flush, I flush, -, -, I write
    E: E, M, S lend, I lend, -, -, I
    S: S, M BusUpgr, S lend, I lend, I, -, I
    I: E/S BusRd, M BusRdX, I, I, I, -, -";
const MOESI: &str = "
    M: M, M, O give, I give, -, -, I write
    O: O, M BusUpgr, O give, I give, I, -, I write
    E: E, M, S lend, I lend, -, -, I
    S: S, M BusUpgr, S lend, I lend, I, -, I
    I: E/S BusRd, M BusRdX, I, I, I, -, -";
const MESIF: &str = "
    M: M, M, S flush, I flush, -, -, I write
    E: E, M, S give, I give, -, -, I
    F: F, M BusUpgr, S give, I give, I, -, I
    S: S, M BusUpgr, S, I, I, -, I
    I: E/F BusRd, M BusRdX, I, I, I, -, -";
const WRITE_THROUGH: &str = "
    V: V, V BusWr, V lend, -, -, I, I
    I: V BusRd, I BusWr, I, -, -, I, -";
const WRITE_THROUGH_ALLOCATE: &str = "
    V: V, V BusWr, V lend, -, -, I, I
    I: V BusRd, V BusRd+BusWr, I, -, -, I, -";

const COLUMNS: [&str; 7] = [
    "PrRd", "PrWr", "BusRd", "BusRdX", "BusUpgr", "BusWr", "evict",
];

type Words = BTreeMap<u64, u64>;

/// A line in a cache.
#[derive(Clone, Debug)]
struct CacheLine {
    line: u64,
    state: String,
    words: Words,
}

/// The result of an access.
#[derive(Debug, PartialEq)]
struct AccessResult {
    bus: String,
    from: String,
    value: Option<u64>,
}

struct ReferenceModel {
    table: BTreeMap<(String, &'static str), (String, String)>,
    /// Whether caches supply clean lines.
    supplies_clean_lines: bool,
    line_bytes: u64,
    sets: u64,
    ways: usize,
    /// Each cache's sets, least recently used line first.
    caches: Vec<Vec<Vec<CacheLine>>>,
    memory: Words,
    counters: Vec<BTreeMap<&'static str, u64>>,
}

impl ReferenceModel {
    fn new(
        table: &str,
        config: CoherenceConfig,
        cpus: usize,
        (line_bytes, sets, ways): (u64, u64, usize),
    ) -> ReferenceModel {
        let mut cells = BTreeMap::new();
        for row in table.lines().map(str::trim).filter(|row| !row.is_empty()) {
            let (state, rest) = row.split_once(": ").expect("a state and its cells");
            for (column, cell) in COLUMNS.into_iter().zip(rest.split(", ")) {
                let (to, action) = cell.split_once(' ').unwrap_or((cell, ""));
                cells.insert(
                    (state.to_string(), column),
                    (to.to_string(), action.to_string()),
                );
            }
        }
        let caches = vec![vec![Vec::new(); sets as usize]; cpus];
        let counters = vec![BTreeMap::new(); cpus];
        let lend = config.supplier == Supplier::Cache;
        ReferenceModel {
            table: cells,
            supplies_clean_lines: lend,
            line_bytes,
            sets,
            ways,
            caches,
            memory: Words::new(),
            counters,
        }
    }

    fn transition(&self, state: &str, column: &'static str) -> (String, String) {
        let cell = self
            .table
            .get(&(state.to_string(), column))
            .unwrap_or_else(|| panic!("{state} has no {column}"));
        assert_ne!(cell.0, "-", "{state} cannot meet {column}");
        cell.clone()
    }

    fn increment_counter(&mut self, cpu: usize, name: &'static str) {
        *self.counters[cpu].entry(name).or_default() += 1;
    }

    fn cached_line_mut(&mut self, cpu: usize, line: u64) -> Option<&mut CacheLine> {
        let set = (line % self.sets) as usize;
        self.caches[cpu][set]
            .iter_mut()
            .find(|entry| entry.line == line)
    }

    fn state(&mut self, cpu: usize, line: u64) -> String {
        self.cached_line_mut(cpu, line)
            .map_or_else(|| "I".into(), |entry| entry.state.clone())
    }

    fn memory_of(&self, line: u64) -> Words {
        let first = line * self.line_bytes;
        self.memory
            .range(first..first + self.line_bytes)
            .map(|(a, v)| (*a, *v))
            .collect()
    }

    /// Snoops the other caches. Returns whether any has the line, the supplier and the data.
    fn snoop(
        &mut self,
        cpu: usize,
        column: &'static str,
        line: u64,
    ) -> (bool, Option<usize>, Words) {
        let mut is_shared = false;
        let mut required_supplier = None;
        let mut optional_supplier = None;
        let mut words = self.memory_of(line);
        for other in (0..self.caches.len()).filter(|&other| other != cpu) {
            let Some(entry) = self.cached_line_mut(other, line).cloned() else {
                continue;
            };
            is_shared = true;
            let (to, action) = self.transition(&entry.state, column);
            if action == "flush" {
                self.memory.extend(entry.words.clone());
                for name in ["flush", "wb", "mem"] {
                    self.increment_counter(other, name);
                }
            }
            if matches!(action.as_str(), "give" | "flush") {
                assert_eq!(required_supplier, None, "one answers");
                required_supplier = Some(other);
                words = entry.words.clone();
            } else if action == "lend" && self.supplies_clean_lines && optional_supplier.is_none() {
                optional_supplier = Some(other);
            }
            if matches!(entry.state.as_str(), "M" | "E") && to != "I" {
                self.increment_counter(other, "interv");
            }
            if to == "I" {
                self.increment_counter(other, "inv");
                let set = (line % self.sets) as usize;
                self.caches[other][set].retain(|entry| entry.line != line);
            } else {
                self.cached_line_mut(other, line)
                    .expect("the other cache holds the line")
                    .state = to;
            }
            // A clean copy equals the owner's or, without an owner, memory's.
            if required_supplier.is_none() {
                words = if action == "lend" && self.supplies_clean_lines {
                    entry.words
                } else {
                    words
                };
            }
        }
        (is_shared, required_supplier.or(optional_supplier), words)
    }

    /// Makes room for a line. Returns whether that required a write-back.
    fn make_room(&mut self, cpu: usize, line: u64) -> bool {
        let set = (line % self.sets) as usize;
        if self.caches[cpu][set].len() < self.ways {
            return false;
        }
        let old = self.caches[cpu][set].remove(0);
        let written = self.transition(&old.state, "evict").1 == "write";
        if written {
            self.memory.extend(old.words);
            self.increment_counter(cpu, "wb");
            self.increment_counter(cpu, "mem");
        }
        written
    }

    fn access(&mut self, cpu: usize, write: Option<u64>, address: u64) -> AccessResult {
        let line = address / self.line_bytes;
        let column = if write.is_some() { "PrWr" } else { "PrRd" };
        self.increment_counter(cpu, if write.is_some() { "writes" } else { "reads" });
        let state = self.state(cpu, line);
        let (to, transactions) = self.transition(&state, column);
        let missed = state == "I";
        if missed {
            self.increment_counter(cpu, if write.is_some() { "wm" } else { "rm" });
        }
        let mut bus = Vec::new();
        let mut from = "none".to_string();
        let fetches = missed && to != "I";
        if fetches && self.make_room(cpu, line) {
            bus.push("WriteBack");
        }
        let mut alone = true;
        for transaction in transactions.split('+').filter(|asked| !asked.is_empty()) {
            let seen = COLUMNS
                .into_iter()
                .find(|column| *column == transaction)
                .expect("all others see it");
            bus.push(seen);
            let (is_shared, supplier, words) = self.snoop(cpu, seen, line);
            match seen {
                "BusRd" | "BusRdX" => {
                    alone = !is_shared;
                    self.increment_counter(cpu, if supplier.is_some() { "c2c" } else { "mem" });
                    from =
                        supplier.map_or_else(|| "memory".into(), |other| format!("C{}", other + 1));
                    let set = (line % self.sets) as usize;
                    self.caches[cpu][set].push(CacheLine {
                        line,
                        state: to.clone(),
                        words,
                    });
                }
                _ => {}
            }
            match seen {
                "BusRdX" => self.increment_counter(cpu, "rdx"),
                "BusUpgr" => self.increment_counter(cpu, "upgr"),
                "BusWr" => {
                    self.memory
                        .insert(address, write.expect("only a write updates memory"));
                    self.increment_counter(cpu, "wt");
                    self.increment_counter(cpu, "mem");
                }
                _ => {}
            }
        }
        let to = match to.split_once('/') {
            Some((first, _)) if alone => first.to_string(),
            Some((_, second)) => second.to_string(),
            None => to,
        };
        let value = self.finish_access(cpu, line, to, write, address);
        AccessResult {
            bus: if bus.is_empty() {
                "none".into()
            } else {
                bus.join(" ")
            },
            from,
            value,
        }
    }

    /// Performs the read or write and marks the line as most recently used.
    fn finish_access(
        &mut self,
        cpu: usize,
        line: u64,
        to: String,
        write: Option<u64>,
        address: u64,
    ) -> Option<u64> {
        let set = (line % self.sets) as usize;
        let Some(place) = self.caches[cpu][set]
            .iter()
            .position(|entry| entry.line == line)
        else {
            return write;
        };
        let mut entry = self.caches[cpu][set].remove(place);
        entry.state = to;
        if let Some(value) = write {
            entry.words.insert(address, value);
        }
        let value = entry.words.get(&address).copied();
        self.caches[cpu][set].push(entry);
        value
    }
}

/// All protocols with their tables.
fn all_protocols() -> Vec<(CoherenceProtocol, Supplier, &'static str)> {
    let mut all = vec![(CoherenceProtocol::Mesif, Supplier::Cache, MESIF)];
    for supplier in [Supplier::Cache, Supplier::Memory] {
        for (family, table) in [
            (CoherenceProtocol::Moesi, MOESI),
            (CoherenceProtocol::Mesi, MESI),
            (CoherenceProtocol::Msi, MSI),
            (CoherenceProtocol::Through, WRITE_THROUGH),
            (CoherenceProtocol::ThroughAllocate, WRITE_THROUGH_ALLOCATE),
        ] {
            all.push((family, supplier, table));
        }
    }
    all
}

/// A random access: CPU, value if it writes, and address. Few lines are used, to cause conflicts
/// and evictions.
fn random_access(
    rng: &mut TestRng,
    cpus: u64,
    lines: u64,
    number: u64,
) -> (usize, Option<u64>, u64) {
    let address = rng.range(0, lines * 4 - 1) * 8;
    (
        rng.range(0, cpus - 1) as usize,
        rng.percent(35).then_some(number),
        address,
    )
}

const COUNTER_NAMES: [&str; 13] = [
    "reads", "rm", "writes", "wm", "wb", "c2c", "mem", "interv", "inv", "flush", "rdx", "upgr",
    "wt",
];

#[test]
fn tables_and_library_agree_on_states_and_counters() {
    for (family, supplier, table) in all_protocols() {
        let config = CoherenceConfig { family, supplier };
        let geometry =
            CacheGeometry::new(256, 2, 32).expect("the cache geometry is within the limits");
        let mut system = SnoopingBus::new(4, geometry, config);
        let mut model = ReferenceModel::new(table, config, 4, (32, 4, 2));
        let mut rng = TestRng::new(77);
        let accesses = scaled_cases(ACCESSES);
        for number in 0..accesses {
            let (cpu, write, address) = random_access(&mut rng, 4, 24, number);
            let outcome = system.access(cpu, write.is_some(), address);
            let result = model.access(cpu, write, address);
            let from = outcome.from.map(|other| format!("C{}", other + 1));
            assert_eq!(
                from.is_some(),
                result.from.starts_with('C'),
                "{config:?} at {number}: {result:?}"
            );
            assert!(
                from.is_none_or(|from| from == result.from),
                "{config:?} at {number}: {result:?}"
            );
            for cpu in 0..4 {
                let ours = system.state(cpu, address).letter();
                let theirs = model.state(cpu, address / 32);
                assert_eq!(ours, theirs, "{config:?}: C{} at {number}", cpu + 1);
            }
        }
        for (counters, expected) in system.counters().iter().zip(&model.counters) {
            for (name, value) in counters.named_values_for(family) {
                assert_eq!(
                    value,
                    expected.get(name).copied().unwrap_or(0),
                    "{config:?}: {name}"
                );
            }
        }
        let seen: u64 = model
            .counters
            .iter()
            .flat_map(|c| COUNTER_NAMES.iter().filter_map(|name| c.get(name)))
            .sum();
        assert!(seen > 3 * accesses / 2, "{config:?}: enough has happened");
    }
}

/// A scenario in which each access finishes before the next begins.
fn sequential_scenario_json(
    config: CoherenceConfig,
    cpus: u64,
    seed: u64,
    accesses: &[(usize, Option<u64>, u64)],
) -> String {
    let (protocol, write) = config.family.settings();
    let actions: Vec<String> = accesses
        .iter()
        .enumerate()
        .map(|(i, (cpu, write, address))| {
            let (op, value) = write.map_or(("read", String::new()), |v| ("write", format!(",\"value\":{v}")));
            format!(
                "{{\"at_ms\":{},\"act\":{{\"request\":{{\"node\":\"C{}\",\"op\":\"{op}\",\"args\":{{\"key\":\"{address:#x}\"{value}}}}}}}}}",
                50 * (i + 1),
                cpu + 1
            )
        })
        .collect();
    format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"seed\":{seed},\"network\":{{\"delay_ms\":1}},\"setup\":{{\"caches\":{cpus},\
         \"size\":256,\"ways\":2,\"line\":32,\"protocol\":\"{protocol}\",\"write\":\"{write}\",\"supplier\":\"{}\"}},\
         \"acts\":[{}],\"until_ms\":{}}}",
        config.supplier.name(),
        actions.join(","),
        50 * (accesses.len() + 2)
    )
}

fn format_words(words: &Words) -> String {
    words
        .iter()
        .map(|(address, value)| format!("{address:#x}: {value}"))
        .collect::<Vec<_>>()
        .join(", ")
}

/// Plays random accesses on the simulated bus and in the model, and compares the results of each.
fn compare_bus_with_model(config: CoherenceConfig, table: &str, seed: u64) -> u64 {
    let mut rng = TestRng::new(seed ^ 0x7461_626c);
    let cpus = rng.range(2, 4);
    let lines = rng.range(6, 24);
    let accesses: Vec<_> = (0..ACCESSES_PER_RUN)
        .map(|number| random_access(&mut rng, cpus, lines, number))
        .collect();
    let run = run(parse_scenario(&sequential_scenario_json(
        config, cpus, seed, &accesses,
    )));
    assert_eq!(run.violations(), [], "{config:?}, seed {seed}");
    let mut model = ReferenceModel::new(table, config, cpus as usize, (32, 4, 2));
    let result_table = run.summary_table().expect("the caches have a table");
    assert_eq!(
        result_table.rows.len(),
        accesses.len(),
        "{config:?}, seed {seed}"
    );
    let column = |name: &str| {
        result_table
            .columns
            .iter()
            .position(|c| c == name)
            .expect("a column")
    };
    let bus = column("bus");
    let from = column("data from");
    let value = column("value");
    let memory = column("memory");
    for (number, ((cpu, write, address), row)) in
        accesses.iter().zip(&result_table.rows).enumerate()
    {
        let result = model.access(*cpu, *write, *address);
        let context = format!("{config:?}, seed {seed}, access {number}: {row:?}");
        assert_eq!(
            (&row[bus], &row[from]),
            (&result.bus, &result.from),
            "{context}"
        );
        assert_eq!(
            row[value],
            result.value.map_or_else(|| "–".into(), |v| v.to_string()),
            "{context}"
        );
        let line = address / 32;
        assert_eq!(
            row[memory],
            format_words(&model.memory_of(line)),
            "{context}"
        );
        for cpu in 0..cpus as usize {
            assert_eq!(row[2 + cpu], model.state(cpu, line), "{context}");
        }
    }
    let panels = run.panels();
    let counters = panels.iter().find_map(|panel| match panel {
        lightcone_core::trace::frame::Panel::Table {
            title,
            columns,
            rows,
            ..
        } if title == "Counters" => Some((columns.clone(), rows.clone())),
        _ => None,
    });
    let (columns, rows) = counters.expect("a table of counters");
    let counters = lightcone_coherence::Counters::default().named_values_for(config.family);
    assert_eq!(
        (rows.len(), columns.len()),
        (counters.len(), model.counters.len())
    );
    for ((heading, cells), (name, _)) in rows.iter().zip(counters) {
        assert_eq!(heading, lightcone_coherence::Counters::heading(name));
        for (cell, expected) in cells.iter().zip(&model.counters) {
            let value = expected.get(name).copied().unwrap_or(0);
            assert_eq!(
                cell.text,
                value.to_string(),
                "{config:?}, seed {seed}: {name}"
            );
        }
    }
    accesses.len() as u64
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn tables_and_the_simulated_bus_agree_on_states_counters_and_data() {
    for (family, supplier, table) in all_protocols() {
        // MOESI and MESIF have no other reference, so they get the full number of runs.
        let full = matches!(
            (family, supplier),
            (
                CoherenceProtocol::Moesi | CoherenceProtocol::Mesif,
                Supplier::Cache
            )
        );
        let runs = if full { ACCESSES / ACCESSES_PER_RUN } else { 2 };
        let accesses: u64 = (0..scaled_cases(runs))
            .map(|seed| compare_bus_with_model(CoherenceConfig { family, supplier }, table, seed))
            .sum();
        println!(
            "{}, clean lines from {}: {accesses} accesses agree",
            family.name(),
            supplier.name()
        );
    }
}

/// Checks a textbook example: the states after each access, the bus transaction and the supplier.
fn assert_walkthrough(names: (&str, &str, &str), accesses: &str, expected: &[&str]) {
    let config = config_from_names(names.0, names.1, names.2).expect("they go together");
    let accesses: Vec<(usize, Option<u64>, u64)> = accesses
        .split(' ')
        .enumerate()
        .map(|(i, a)| {
            (
                a[1..].parse::<usize>().expect("the text is a number") - 1,
                a.starts_with('W').then_some(i as u64),
                0,
            )
        })
        .collect();
    let run = run(parse_scenario(&sequential_scenario_json(
        config, 3, 1, &accesses,
    )));
    assert_eq!(run.violations(), []);
    let rows: Vec<String> = run
        .summary_table()
        .expect("a table")
        .rows
        .iter()
        .map(|row| row[2..7].join(" "))
        .collect();
    assert_eq!(rows, expected, "{names:?}");
}

#[test]
fn textbook_walkthroughs_are_reproduced() {
    // Solihin, "Fundamentals of Parallel Multicore Architecture", §7.2: one sequence, protocol by
    // protocol.
    let sequence = "R1 W1 R3 W3 R1 R3 R2";
    assert_walkthrough(
        ("moesi", "back", "cache"),
        sequence,
        &[
            "E I I BusRd memory",
            "M I I none none",
            "O I S BusRd C1",
            "I I M BusUpgr none",
            "S I O BusRd C3",
            "S I O none none",
            "S S O BusRd C3",
        ],
    );
    assert_walkthrough(
        ("mesi", "back", "cache"),
        sequence,
        &[
            "E I I BusRd memory",
            "M I I none none",
            "S I S BusRd C1",
            "I I M BusUpgr none",
            "S I S BusRd C3",
            "S I S none none",
            "S S S BusRd C1",
        ],
    );
    assert_walkthrough(
        ("msi", "back", "memory"),
        sequence,
        &[
            "S I I BusRd memory",
            "M I I BusUpgr none",
            "S I S BusRd C1",
            "I I M BusUpgr none",
            "S I S BusRd C3",
            "S I S none none",
            "S S S BusRd memory",
        ],
    );
    assert_walkthrough(
        ("mesif", "back", "cache"),
        sequence,
        &[
            "E I I BusRd memory",
            "M I I none none",
            "S I F BusRd C1",
            "I I M BusUpgr none",
            "F I S BusRd C3",
            "F I S none none",
            "S F S BusRd C1",
        ],
    );
    // Culler & Singh 1999, Figures 5.3 and 5.13: P1 and P3 read u, P3 writes it, P1 and P2 read it.
    let u = "R1 R3 W3 R1 R2";
    assert_walkthrough(
        ("mesi", "through", "memory"),
        u,
        &[
            "V I I BusRd memory",
            "V I V BusRd memory",
            "I I V BusWr none",
            "V I V BusRd memory",
            "V V V BusRd memory",
        ],
    );
    assert_walkthrough(
        ("msi", "back", "memory"),
        u,
        &[
            "S I I BusRd memory",
            "S I S BusRd memory",
            "I I M BusUpgr none",
            "S I S BusRd C3",
            "S S S BusRd memory",
        ],
    );
}

/// The state in Hennessy & Patterson, "Computer Architecture", 4th edition, Figure 4.37, without P2
/// to P14.
const TEXTBOOK_SETUP: &str = "\"caches\":3,\"protocol\":\"msi\",\"size\":32,\"ways\":1,\"line\":8,\"memory\":{\"0x100\":\"0000\",\
    \"0x108\":\"0008\",\"0x110\":\"0010\",\"0x118\":\"0018\",\"0x120\":\"0020\",\"0x128\":\"0028\",\"0x130\":\"0030\"},\
    \"contents\":{\"C1\":{\"0x108\":\"S\",\"0x110\":{\"state\":\"M\",\"value\":\"0030\"}},\
    \"C2\":{\"0x128\":{\"state\":\"M\",\"value\":\"0068\"},\"0x118\":\"S\"},\"C3\":{\"0x120\":\"S\",\"0x108\":\"S\"}}";

#[test]
fn an_exercise_starts_from_preloaded_caches() {
    // Exercise 4.1. Each part starts from the figure and expects the line's states, the value and
    // memory's value.
    for (cache, op, key, value, expected) in [
        ("C1", "read", "0x120", "", "S I S 0020 0x120: 0020"),
        ("C1", "write", "0x120", "0080", "M I I 0080 0x120: 0020"),
        ("C3", "write", "0x120", "0080", "I I M 0080 0x120: 0020"),
        ("C2", "read", "0x110", "", "S S I 0030 0x110: 0030"),
        ("C1", "write", "0x108", "0048", "M I I 0048 0x108: 0008"),
        ("C1", "write", "0x130", "0078", "M I I 0078 0x130: 0030"),
        ("C3", "write", "0x130", "0078", "I I M 0078 0x130: 0030"),
    ] {
        let value = if value.is_empty() {
            String::new()
        } else {
            format!(",\"value\":\"{value}\"")
        };
        let run = run(parse_scenario(&format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"setup\":{{{TEXTBOOK_SETUP}}},\"acts\":[{{\"at_ms\":1,\"act\":{{\"request\":\
             {{\"node\":\"{cache}\",\"op\":\"{op}\",\"args\":{{\"key\":\"{key}\"{value}}}}}}}}}],\"until_ms\":300}}"
        )));
        assert_eq!(run.violations(), []);
        let result_table = run.summary_table().expect("a table");
        let row = result_table.rows.last().expect("a row");
        assert_eq!(
            format!("{} {} {}", row[2..5].join(" "), row[8], row[9]),
            expected,
            "{cache} {op} {key}"
        );
        // C1's write to 0x130 evicts the modified line 0x110, which is written back first.
        let back = row[5].starts_with("WriteBack");
        assert_eq!(back, (cache, key) == ("C1", "0x130"), "{row:?}");
    }
}

#[test]
fn a_list_of_contents_says_which_line_was_used_last() {
    for (order, gone) in [
        (["x", "y"], "x evicted from S"),
        (["y", "x"], "y evicted from S"),
    ] {
        let list = order
            .map(|key| format!("{{\"key\":\"{key}\",\"state\":\"S\"}}"))
            .join(",");
        let run = run(parse_scenario(&format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"setup\":{{\"lines\":2,\"contents\":{{\"C1\":[{list}]}}}},\"acts\":[\
             {{\"at_ms\":1,\"act\":{{\"request\":{{\"node\":\"C1\",\"op\":\"read\",\"args\":{{\"key\":\"z\"}}}}}}}}],\"until_ms\":200}}"
        )));
        let result_table = run.summary_table().expect("a table");
        assert_eq!(
            result_table.rows.last().map(|row| row[7].as_str()),
            Some(gone)
        );
    }
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn published_two_processor_walkthroughs_are_reproduced() {
    let expected: serde_json::Value =
        serde_json::from_str(&read_shared_data("cases/EXPECTED.json"))
            .expect("the text is valid JSON");
    let texts = |value: &serde_json::Value| -> Vec<String> {
        value
            .as_array()
            .expect("the field is an array")
            .iter()
            .map(|v| v.as_str().expect("the field is a string").to_string())
            .collect()
    };
    let rows = |text: &str| {
        run(parse_scenario(text))
            .summary_table()
            .expect("a table")
            .rows
    };
    let walk = &expected["mesi-two-processors.json"];
    let states: Vec<Vec<String>> = walk["states of the line (P0, P1) after each access"]
        .as_array()
        .expect("the field is an array")
        .iter()
        .map(texts)
        .collect();
    let bus = texts(&walk["bus"]);
    let ours = rows(&read_shared_data("cases/mesi-two-processors.json"));
    assert_eq!(ours.len(), states.len());
    for ((row, states), bus) in ours.iter().zip(&states).zip(&bus) {
        assert_eq!((&row[2..4], &row[4]), (&states[..], bus), "{row:?}");
    }
    let readers = &expected["mesi-two-readers.json"];
    let text = read_shared_data("cases/mesi-two-readers.json");
    let states: Vec<Vec<String>> = readers["states"]
        .as_array()
        .expect("the field is an array")
        .iter()
        .map(texts)
        .collect();
    let by = &readers["second read is supplied by"];
    for (supplier, variant, from) in [
        ("cache", "Illinois", "C1"),
        ("memory", "clean lines from memory", "memory"),
    ] {
        let text = text.replace(
            "\"setup\": {",
            &format!("\"setup\": {{ \"supplier\": \"{supplier}\","),
        );
        let ours = rows(&text);
        assert_eq!(
            ours.iter()
                .map(|row| row[2..4].to_vec())
                .collect::<Vec<_>>(),
            states
        );
        assert_eq!(ours[1][5], from, "{variant}: {}", by[variant]);
    }
    assert_eq!(
        (
            by["Illinois"].as_str(),
            by["clean lines from memory"].as_str()
        ),
        (Some("the other cache"), Some("memory"))
    );
}
