import { setTimeout as sleep } from 'node:timers/promises';
import type { CollectorDetail } from '@/agent/collectors/collector-detail';
import { NO_LOG, NOWHERE } from '@/agent/collectors/no-log';
import { CollectorRunner } from '@/agent/collectors/runner';
import { createSystemHost } from '@/agent/collectors/system-host';
import { unknownCollector } from '@/agent/collectors/unknown-collector';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { processMeter } from '@/agent/platform/process-meter';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import type { CommandTools, CommonOptions } from './define-command';
import { readPacks } from './read-packs';

/** Rates need two runs. */
const BETWEEN_RUNS_MS = 1_000;

/**
 * Runs one collector in this process with the local configuration, without an agent.
 * @throws {AppError} NOT_FOUND with a suggested name
 */
export async function runCollectorLocally(
  name: string,
  given: CommandTools & { readonly options: CommonOptions },
): Promise<CollectorDetail> {
  const collectors = await loadCollectors((await readPacks(given)).tree);
  const runner = new CollectorRunner({
    clock: systemClock,
    random: systemRandom(),
    host: createSystemHost(systemClock),
    sink: NOWHERE,
    log: NO_LOG,
    collectors,
    settings: {},
    cpuMs: processMeter().cpuMs,
  });
  const names = runner.state().map(({ collector }) => collector);
  if (!names.includes(name)) throw unknownCollector(name, names);
  const first = await runner.runNow(name);
  if (first.usesRates) {
    await sleep(BETWEEN_RUNS_MS);
    await runner.runNow(name);
  }
  const detail = { ...runner.report(name), data: runner.tree(name) ?? null };
  runner.stop();
  return detail;
}
