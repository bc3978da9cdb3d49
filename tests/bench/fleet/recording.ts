import { readFileSync } from 'node:fs';
import { deserialize } from 'node:v8';
import type { Announcement, Report } from '@/common/protocol/report';

/** The reports of this period carry the inventory and definitions. They are replayed once. */
export const START_UP_MS = 30_000;
/** The following period is repeated. Healthy checks are reported once in it. */
export const LOOP_MS = 300_000;

export interface Recording {
  readonly series: Announcement['series'];
  readonly reports: readonly Report[];
}

export function readRecording(file: string): Recording {
  const { series, reports } = deserialize(readFileSync(file));
  const endMs = reports[0].atMs + START_UP_MS + LOOP_MS;
  return {
    series,
    reports: reports.filter(({ atMs }) => atMs < endMs).sort((a, b) => a.sequence - b.sequence),
  };
}

/**
 * The endless sequence of an agent's reports, with the first at `startMs`. Each agent enters the loop
 * at another point, as agents that started at different times would.
 */
export function* replay({ reports }: Recording, agent: number, startMs: number): Generator<Report> {
  const loopStart = reports.findIndex(({ atMs }) => atMs >= reports[0].atMs + START_UP_MS);
  const loop = reports.slice(loopStart);
  let shiftMs = startMs - reports[0].atMs;
  for (const report of reports.slice(0, loopStart))
    yield shifted(withOwnTimes(report, agent), shiftMs);
  const entry = agent % loop.length;
  // The extra millisecond keeps two samples from sharing a timestamp.
  shiftMs += loop[0].atMs - loop[entry].atMs + 1;
  for (let round = loop.slice(entry); ; round = loop, shiftMs += LOOP_MS + 1)
    for (const report of round) yield shifted(report, shiftMs);
}

/** Documents with a time in them differ between real hosts, so a server cannot share them. */
function withOwnTimes(report: Report, agent: number): Report {
  const documents = report.documents.map((one) => ({
    ...one,
    json: one.json.replace(/(?<="sinceMs":)\d{13}/g, (ms) => String(Number(ms) - agent)),
  }));
  return { ...report, documents };
}

function shifted(value, shiftMs: number) {
  if (Array.isArray(value)) return value.map((one) => shifted(one, shiftMs));
  if (value?.constructor !== Object) return value;
  const copy = {};
  for (const [key, part] of Object.entries(value))
    copy[key] =
      key.endsWith('Ms') && key !== 'sinceMs' && part > 1e12
        ? part + shiftMs
        : shifted(part, shiftMs);
  return copy;
}
