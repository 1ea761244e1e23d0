// Answers the guides' questions from the trace, independently of the app's own implementation.
import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TraceRecord } from './helpers.ts';

export interface GuideStep {
  title: string;
  do: string[];
  ask: { answer: string } | undefined;
  check: { until: string } | undefined;
}

export interface Guide {
  steps: GuideStep[];
}

/** The outline of a built-in guide. */
export function readGuide(name: string): Guide {
  const source = readFileSync(join(import.meta.dirname, '..', 'guides', `${name}.md`), 'utf8');
  const steps = source.split('\n## ').slice(1).map((text) => {
    const [answer, until, commands] = [/^answer: (.*)/m, /^until: (.*)/m, /```do\n([^`]*)\n```/].map((pattern) => pattern.exec(text)?.[1]);
    return { title: text.split('\n')[0]!, do: commands?.split('\n') ?? [], ask: answer ? { answer } : undefined, check: until ? { until } : undefined };
  });
  return { steps };
}

/** Runs the scenario of `page` to its end in `other`. */
export async function wholeTrace(page: Page, other: Page): Promise<{ trace: TraceRecord[]; names: string[] }> {
  const scenario = await page.evaluate(() => window.lightcone.scenario());
  return other.evaluate((s) => {
    window.lightcone.load(s);
    window.lightcone.run();
    return { trace: window.lightcone.trace(), names: window.lightcone.frame().processes.map((p) => p.name) };
  }, scenario);
}

/** All events that match a reference, and the index of the one it means. */
function fitting(trace: TraceRecord[], words: string): { all: TraceRecord[]; nth: number } {
  const tokens = words.match(/"[^"]*"|\S+/g) ?? [];
  const kind = tokens.shift();
  let [node, from, text, nth] = ['', '', '', 0];
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i]!;
    if (token.startsWith('"')) text = token.slice(1, -1);
    else if (token === 'last') nth = -1;
    else if (token.startsWith('#')) nth = Number(token.slice(1)) - 1;
    else if (token === 'from') from = tokens[++i]!;
    else node = token;
  }
  const all = trace.filter(
    (r) =>
      r.kind === kind &&
      (node === '' || r.node === node) &&
      (from === '' || r.peer === from) &&
      (text === '' || r.label.includes(text)),
  );
  return { all, nth };
}

export function find(trace: TraceRecord[], words: string): TraceRecord {
  const { all, nth } = fitting(trace, words);
  const found = all.at(nth);
  if (!found) throw new Error(`there is no ${words}`);
  return found;
}

function relation(a: TraceRecord, b: TraceRecord): string {
  const [before, after] = ['a → b', 'b → a'];
  if (a.node === b.node) return a.id < b.id ? before : after;
  const names = Object.keys(a.vector!);
  const less = names.every((n) => a.vector![n]! <= b.vector![n]!);
  const more = names.every((n) => a.vector![n]! >= b.vector![n]!);
  return less ? before : more ? after : 'a ∥ b';
}

/** The correct input: one text per field, or the start of a choice's text. */
export function answer(query: string, trace: TraceRecord[]): string[] {
  const [word, rest] = [query.split(' ')[0], query.slice(query.indexOf(' ') + 1)];
  switch (word) {
    case 'clock': {
      const event = find(trace, rest);
      const own = (event.data['after'] ?? event.vector) as number | Record<string, number>;
      return typeof own === 'number' ? [String(own)] : Object.values(own).map(String);
    }
    case 'relation': {
      const [a, b] = rest.split(',');
      return [relation(find(trace, a!.trim()), find(trace, b!.trim()))];
    }
    case 'label':
      return [find(trace, rest).label];
    case 'order':
      return fitting(trace, rest).all.map((r) => r.label);
    case 'node':
      return [find(trace, rest).node!];
    case 'count':
      return [String(fitting(trace, rest).all.length)];
    case 'exists':
      return [fitting(trace, rest).all.length > 0 ? 'yes' : 'no'];
    case 'value': {
      // Use the first " of ", since a label may contain one too.
      const cut = rest.indexOf(' of ');
      let value: unknown = find(trace, rest.slice(cut + 4)).data;
      for (const key of rest.slice(0, cut).split('.')) value = (value as Record<string, unknown>)[key];
      return [typeof value === 'string' ? value : JSON.stringify(value)];
    }
    default:
      throw new Error(`this test does not know how to answer ${query}`);
  }
}
