use std::collections::BTreeMap;
type Clock = BTreeMap<String, u64>;
struct Log { host: String, clock: Clock }

impl Log {
    fn event(&mut self, text: &str, heard: &Clock) -> Clock {
        for (host, count) in heard { self.clock.entry(host.clone()).and_modify(|own| *own = *count.max(own)).or_insert(*count); }
        *self.clock.entry(self.host.clone()).or_default() += 1;
        println!("{} {:?} {text}", self.host, self.clock);
        self.clock.clone()
    }
}

fn main() {
    let mut a = Log { host: "A".into(), clock: Clock::new() };
    let mut b = Log { host: "B".into(), clock: Clock::new() };
    let clock = a.event("sends a request", &Clock::new());
    b.event("receives the request", &clock);
}
