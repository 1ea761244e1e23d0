/** The result of `lightcone.frame()`. */
interface Frame {
  position: number; // records so far
  event: number | null; // the last one
  at_us: number;
  mid_step: boolean; // more effects are pending at this instant
  processes: {
    name: string;
    role: string;
    status: "up" | "paused" | "crashed";
    lamport: number;
    vector: number[];
    fields: { name: string; value: string }[];
    band: { // the state drawn along the lane
      word: string; // its name, such as "leader"
      about: string; // its subject, such as a lock or a cache line
      number: number | null; // a term or a count
      tone: number; // its colour, 0 to 6
    } | null;
    timers: { name: string; armed_us: number; due_us: number }[];
    waiting: number; // inputs queued while paused
    badges: { // icons for votes or places in a queue
      sign: "have" | "coming" | "refused" | "open"; // the status: received, in transit, refused or not yet known
      name: string;
      says: string; // a description
    }[];
  }[];
  in_flight: {
    message: number; copy: number; from: number; to: number; n: number;
    sent_us: number; arrive_us: number; label: string; link: boolean; origin: number;
  }[];
  network: {
    delay: string; loss_ppm: number; duplicate_ppm: number; fifo: boolean;
    groups: number[] | null; blocked: [number, number][];
    links: { // overrides; null means the network's setting
      from: number; to: number; delay: string | null; loss_ppm: number | null;
      duplicate_ppm: number | null; fifo: boolean | null;
    }[];
  };
  panels: object[]; // tagged by `panel` (core/sim/trace/src/frame.rs); the lab's views, whose form may change
  rules: { rule: string; violated: number | null }[]; // the violation's record
}
