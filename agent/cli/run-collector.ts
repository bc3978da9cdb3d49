import { setTimeout as sleep } from 'node:timers/promises';
import type { CollectorDetail } from '@/agent/collectors/collector-detail';
import { NO_LOG, NOWHERE } from '@/agent/collectors/no-log';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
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

/** @throws {AppError} NOT_FOUND with a suggested name */
export type RunCollector = (name: string) => Promise<CollectorDetail>;

/** Loads the packs once, to run their collectors in this process without an agent. */
export async function loadLocalCollectors(
  given: CommandTools & { readonly options: CommonOptions },
): Promise<RunCollector> {
  const collectors = await loadCollectors((await readPacks(given)).tree);
  return (name) => runCollector(name, collectors);
}

/** Each run has a new runner, so that it reuses no data of an earlier one. */
async function runCollector(
  name: string,
  collectors: readonly PackedCollector[],
): Promise<CollectorDetail> {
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
