/* global console */
class Log {
  constructor(host) { this.host = host; this.clock = { [host]: 0 }; }

  event(text, heard = {}) {
    for (const host in heard) this.clock[host] = Math.max(this.clock[host] ?? 0, heard[host]);
    this.clock[this.host]++;
    console.log(this.host, JSON.stringify(this.clock), text);
    return { ...this.clock };
  }
}

const a = new Log('A'), b = new Log('B');
const clock = a.event('sends a request');
b.event('receives the request', clock);
