import { join } from 'node:path';
import { openCompliance } from '@/agent/compliance/open-compliance';
import { seededRandom } from '@/common/base/random';
import { createLanguage } from '@/common/expression/function-table';
import { scopeOf } from '@/common/expression/scope';
import { systemClock } from '@/common/node/system-clock';
import { rulePack } from '@/tests/agent/compliance/compliance-rig';
import { QuietLog } from '@/tests/support/quiet-log';

/**
 * Starts an agent, runs one rule file and stops it.
 * @returns the status of each rule
 */
export async function keepOnce(root: string, dataDirectory: string, rules: string) {
  const [clock, random] = [systemClock, seededRandom(1)];
  const { compliance } = openCompliance({
    ...{ clock, random, root, log: new QuietLog(), searchPath: '/usr/sbin:/usr/bin:/sbin:/bin' },
    evaluator: {
      language: createLanguage(),
      surroundings: () => ({ scope: scopeOf({}), clock, random }),
    },
    // Raise the limits: there is only one run, and tests undo its changes on purpose.
    limits: { changesMax: 1_000, interruptionMs: 0, remediationsMax: 1_000 },
    ownerDirectory: join(dataDirectory, 'owner'),
    dataDirectory,
    onRun: () => undefined,
  });
  compliance.load([rulePack({ once: rules })]);
  const { rules: results } = await compliance.run('once');
  await compliance.stop();
  return results;
}
