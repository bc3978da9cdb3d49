import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { openCompliance } from '@/agent/compliance/open-compliance';
import { seededRandom } from '@/common/base/random';
import { createLanguage } from '@/common/expression/function-table';
import { scopeOf } from '@/common/expression/scope';
import { systemClock } from '@/common/node/system-clock';
import { rulePack } from '@/tests/agent/compliance/compliance-rig';
import { QuietLog } from '@/tests/support/quiet-log';

/**
 * Runs the agent's rule engine standalone: `rule-keeper.mjs <place> <comma-separated rule files>
 * [runs] [pause in ms]`. Prints the CPU milliseconds of each run after the first.
 */
const [, , place = '', rules = '', runs = '1', pauseMs = '0'] = process.argv;
const [clock, random] = [systemClock, seededRandom(1)];
const { compliance } = openCompliance({
  ...{ clock, random, log: new QuietLog(), searchPath: '/usr/sbin:/usr/bin:/sbin:/bin' },
  evaluator: {
    language: createLanguage(),
    surroundings: () => ({ scope: scopeOf({}), clock, random }),
  },
  // The default limit of ten changes a minute would dominate the measurement.
  limits: { changesMax: 1_000, interruptionMs: 0, remediationsMax: 1_000 },
  ownerDirectory: `${place}/owner`,
  dataDirectory: `${place}/data`,
  onRun: () => undefined,
});
const files = rules.split(',').map((path, at) => [`f${at}`, readFileSync(path, 'utf8')] as const);
compliance.load([rulePack(Object.fromEntries(files))]);
const tookMs: number[] = [];
for (let run = 0; run < Number(runs); run += 1) {
  if (run > 0) await sleep(Number(pauseMs));
  const before = process.cpuUsage();
  const found = [];
  for (const [name] of files) found.push(...(await compliance.run(name)).rules);
  const { user, system } = process.cpuUsage(before);
  if (run > 0) tookMs.push((user + system) / 1_000);
  const wrong = found.find(({ state }) => state === 'error' || state === 'unknown');
  if (wrong !== undefined) throw new Error(`${wrong.name}: ${wrong.reason}`);
}
process.stdout.write(JSON.stringify(tookMs));
await compliance.stop();
