/**
 * False alarms and detections of the built-in baseline checks on recorded traces.
 *
 *     npm run bench -- baselines DIRECTORY [CHECK]
 *
 * `requests/*.csv` and `errors/*.csv` have lines of `UNIX_SECONDS,COUNT_PER_MINUTE,LABEL`. A value
 * holds until the next line, and the label 1 marks an anomaly.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CheckContexts } from '@/agent/monitoring/checks/check-contexts';
import { CheckEntry } from '@/agent/monitoring/checks/check-entry';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { createCheckRun } from '@/agent/monitoring/checks/run-check';
import { runItems } from '@/agent/monitoring/checks/run-items';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { MINUTE_MS } from '@/common/base/duration';
import type { Json } from '@/common/base/json';
import { createLanguage } from '@/common/expression/function-table';
import { fromJson } from '@/common/expression/json';
import { scopeOf, treeScope } from '@/common/expression/scope';
import { newCheckLifecycle } from '@/common/monitoring/check-lifecycle';
import { RequestRate } from '@/packs/webserver/request-rates';
import { successOf } from '@/packs/webserver/traffic';
import { shippedPack } from '../support/pack-parameters';

interface Minute {
  readonly atMs: number;
  readonly count: number;
  readonly isAnomaly: boolean;
}

/** Turns each minute of a trace into collector data. */
type Source = (count: number, isFault: boolean, nowMs: number) => Json;

const MONTH_MINUTES = 30 * 1_440;
/** The first fault follows an hour of learning, and each later one has another time of day. */
const FAULT = { first: 60, every: 77 * 60, lasts: 20, deadline: 15 };
/** The traces have no statuses, so a scanner adds the only failed requests. */
const SCAN = { every: 367, lasts: 10, perMinute: 600 };

function webSource(fault: 'traffic' | 'successes'): Source {
  const rate = new RequestRate();
  return (count, isFault, nowMs) => {
    const scans = (nowMs / MINUTE_MS + SCAN.lasts) % SCAN.every < SCAN.lasts ? SCAN.perMinute : 0;
    const requests = isFault && fault === 'traffic' ? 0 : count + scans;
    rate.add({ requests, successes: isFault ? 0 : count }, nowMs);
    const counts = rate.perMinute();
    const site = { name: 'site', server: 'nginx', ...successOf(counts) };
    const server = { name: 'nginx', ...(counts && { requests_per_minute: counts.requests }) };
    return { webserver_errors: { sources: [site], servers: [server] } };
  };
}

/** Each request is a job, and the consumer keeps up with 99 % of the minutes. */
function queueSource(trace: readonly Minute[]): Source {
  const counts = trace.map(({ count }) => count).sort((a, b) => a - b);
  const capacity = counts[Math.floor(0.99 * counts.length)] ?? 0;
  let length = 0;
  return (count, isFault) => {
    length = Math.max(0, length + count - (isFault ? 0 : capacity));
    return { redis: { product: 'Redis', lists: [{ name: 'jobs', length }] } };
  };
}

/** The fault is an error every three seconds. */
function errorSource(): Source {
  let previous = 0;
  return (count, isFault) => {
    const current = count + (isFault ? 20 : 0);
    const unit = { name: 'app.service', source: '', per_minute: (previous + current) / 2 };
    previous = current;
    return { error_output: { units: [unit] } };
  };
}

const CASES: readonly [check: string, folder: string, source: (trace: Minute[]) => Source][] = [
  ['webserver.traffic', 'requests', () => webSource('traffic')],
  ['webserver.success-ratio', 'requests', () => webSource('successes')],
  ['redis.backlog', 'requests', queueSource],
  ['linux.error-output', 'errors', errorSource],
];

function readTrace(path: string): Minute[] {
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  const rows = lines.map((line) => line.split(',').map(Number));
  return rows.flatMap(([seconds = 0, count = 0, label], at) => {
    const length = Math.round(((rows[at + 1]?.[0] ?? seconds + 60) - seconds) / 60);
    return Array.from({ length }, (_, minute) => ({
      atMs: 1_000 * seconds + minute * MINUTE_MS,
      count,
      isAnomaly: label === 1,
    }));
  });
}

/** @returns for each minute, whether the check warns */
async function replay(
  id: string,
  trace: readonly Minute[],
  source: Source,
  isFault: (minute: number) => boolean,
): Promise<boolean[]> {
  const [packName = '', name] = id.split('.');
  const [pack, language] = [shippedPack(packName), createLanguage()];
  const check = compileCheck(
    pack.files.checks.find((file) => file.name === name),
    language,
  );
  const at = { nowMs: 0, wallMs: 0 };
  const clock = { nowMs: () => at.nowMs, wallMs: () => at.wallMs };
  let collector = treeScope(null);
  const surroundings = (roots) => ({ clock, scope: scopeOf({ ...roots, collector }) });
  const contexts = new CheckContexts({
    evaluator: { language, surroundings },
    groups: () => new Set(),
  });
  const entry = new CheckEntry(check, parameterScope(pack), { life: newCheckLifecycle(at) }, 0);
  const deps = { contexts, run: createCheckRun({ clock }), isMissing: () => false };
  const warns: boolean[] = [];
  for (const [minute, { atMs, count }] of trace.entries()) {
    Object.assign(at, { nowMs: minute * MINUTE_MS, wallMs: atMs });
    collector = treeScope(fromJson(source(count, isFault(minute), at.nowMs)));
    if (at.nowMs % check.definition.intervalMs === 0)
      entry.take(await runItems(entry, check.items, deps), at);
    if (entry.life.state === 'unknown') throw new Error(`${id}: ${entry.life.last?.output}`);
    warns.push(entry.life.state === 'warning');
  }
  return warns;
}

async function measure(id: string, trace: Minute[], sourceOf: (trace: Minute[]) => Source) {
  const plain = await replay(id, trace, sourceOf(trace), () => false);
  const alarms = plain.flatMap((warns, at) => (warns && !plain[at - 1] ? at : []));
  const unlabelled = alarms.filter(
    (at) => !trace.slice(at - FAULT.deadline, at + 1).some(({ isAnomaly }) => isAnomaly),
  );
  const phaseOf = (at: number): number => (at + FAULT.every - FAULT.first) % FAULT.every;
  const faulty = await replay(id, trace, sourceOf(trace), (at) => phaseOf(at) < FAULT.lasts);
  // A fault during an open alert proves nothing.
  const starts = faulty.flatMap((warns, at) => (phaseOf(at) === 0 && !warns ? at : []));
  return {
    days: trace.length / 1_440,
    labelled: alarms.length - unlabelled.length,
    false: unlabelled.length,
    hoursOpen: plain.filter(Boolean).length / 60,
    faults: starts.length,
    detected: starts.filter((at) => faulty.slice(at, at + FAULT.deadline).includes(true)).length,
  };
}

const [directory, only] = process.argv.slice(2);
if (directory === undefined) throw new Error('Usage: npm run bench -- baselines DIRECTORY [CHECK]');
for (const [id, folder, sourceOf] of CASES.filter(([check]) => check === (only ?? check))) {
  const rows: Record<string, Record<string, number>> = {};
  const total: Record<string, number> = {};
  for (const file of readdirSync(join(directory, folder))) {
    const found = await measure(id, readTrace(join(directory, folder, file)), sourceOf);
    rows[file] = {};
    for (const [key, value] of Object.entries(found)) {
      rows[file][key] = Math.round(value);
      total[key] = (total[key] ?? 0) + Math.round(value);
    }
  }
  const months = (total.days * 1_440) / MONTH_MINUTES;
  console.log(`${id}: ${(total.false / months).toFixed(2)} false alarms per trace and month`);
  console.table({ ...rows, total });
}
