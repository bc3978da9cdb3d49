/**
 * Cost of the alert engine with many checks: healthy, failing and changing all at once.
 *
 *     npm run bench -- alerts [checks]
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import { checkOf, START_MS, settingsOf, silenceOf } from '../common/alerting/engine/fleet';

const CHECKS = Number(process.argv[2] ?? 200_000);
const CHECKS_EACH = 20;

/** Each row has its own strings, like rows read from a database. */
function fleetOf(checks: number, severityOf: (at: number) => 'ok' | 'critical') {
  const groups = ['linux', 'web'];
  return Array.from({ length: checks }, (_, at) => {
    const node = `web-${Math.floor(at / CHECKS_EACH)}`;
    return checkOf(node, `app.part-${at % CHECKS_EACH}`, severityOf(at), { groups });
  });
}

function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed;
}

/** CPU milliseconds, so that other load on the host is excluded. */
function cpuMsOf(work: () => void): number {
  const begun = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(begun);
  return Math.round((user + system) / 1_000);
}

function measure(what: string, percentWrong: number) {
  const before = heapBytes();
  let conditions = fleetOf(CHECKS, (at) => (at % 100 < percentWrong ? 'critical' : 'ok'));
  const engine = new AlertEngine({
    settings: settingsOf({ silences: [silenceOf({ durationMs: 60_000 })] }),
  });
  let nowMs = START_MS;
  const observeMs = cpuMsOf(() => engine.observe(conditions, nowMs));
  const advanceMs = cpuMsOf(() => engine.advance(nowMs));
  const againMs = cpuMsOf(() => engine.observe(conditions, nowMs));
  // Release everything that the engine does not retain.
  conditions = [];
  const idleMs = cpuMsOf(() => engine.advance(++nowMs));
  nowMs += 60_000;
  engine.advance(nowMs);
  nowMs += 30_000;
  let messages = 0;
  const tellMs = cpuMsOf(() => {
    messages = engine.advance(nowMs).messages.length;
  });
  const heapMb = Math.round((heapBytes() - before) / 1e6);
  return { what, observeMs, advanceMs, againMs, idleMs, tellMs, messages, 'heap MB': heapMb };
}

function measureBurst() {
  const engine = new AlertEngine({ settings: settingsOf() });
  const conditions = fleetOf(10_000, () => 'critical');
  const cpuMs = cpuMsOf(() => {
    for (let at = 0; at < 1_000; at++) {
      engine.observe(conditions.slice(at * 10, at * 10 + 10), START_MS + at);
      if ((engine.nextMs ?? 0) <= START_MS + at) engine.advance(START_MS + at);
    }
    engine.advance(START_MS + 1_000);
  });
  const [sent, ...others] = engine.advance(START_MS + 31_000).messages;
  return {
    what: '10,000 changes in a second, in 1,000 portions',
    cpuMs,
    messages: others.length + (sent === undefined ? 0 : 1),
    'bytes of it': JSON.stringify(sent).length,
  };
}

process.stdout.write(`${CHECKS} checks\n`);
for (const percent of [0, 1, 100]) {
  process.stdout.write(`${JSON.stringify(measure(`${percent} % wrong`, percent))}\n`);
}
process.stdout.write(`${JSON.stringify(measureBurst())}\n`);
