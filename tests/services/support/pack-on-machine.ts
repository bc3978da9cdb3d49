import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '@/agent/collectors/host';
import { type CollectorReport, CollectorRunner } from '@/agent/collectors/runner';
import { createSystemHost } from '@/agent/collectors/system-host';
import { standaloneClusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createEvaluator } from '@/agent/monitoring/expression/evaluator';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { ParseCache } from '@/agent/packs/parse-cache';
import { packValidators } from '@/agent/runtime/pack-validators';
import { seededRandom } from '@/common/base/random';
import { createLanguage } from '@/common/expression/function-table';
import { systemClock } from '@/common/node/system-clock';
import { packVerdicts } from '../../support/pack-verdicts';
import { QuietLog } from '../../support/quiet-log';

const NO_GROUPS = { static: () => [], all: () => [] };
/** Saves parsing the other built-in packs for each test. */
let cache: ParseCache | undefined;

export interface PackOnMachine extends Disposable {
  /** Runs the main collector, which is named after the pack, once. */
  run(): Promise<CollectorReport>;
  runOf(collector: string): Promise<CollectorReport>;
  /** The last value of a series, by its path below the main collector. */
  value(path: string): number | undefined;
  numberOf(collector: string, path: string): number | undefined;
  readonly facts: Readonly<Record<string, unknown>>;
  factsOf(collector: string): Readonly<Record<string, unknown>>;
  readonly verdicts: ReturnType<typeof packVerdicts>;
  /** All reports and logs as one string. */
  everything(): string;
}

/** Replaces hardware that the test machine does not have. */
interface Simulation {
  /** The only paths that exist, for collectors and detectors. */
  readonly paths?: readonly string[];
  readonly run?: (
    words: readonly string[],
    real: (words: readonly string[]) => ReturnType<Host['run']>,
  ) => ReturnType<Host['run']>;
  readonly groups?: readonly string[];
}

function simulatedHost({ paths, run }: Simulation, root: string): Host {
  const host = createSystemHost(systemClock);
  for (const path of paths ?? []) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '');
  }
  return {
    ...host,
    ...(paths && { exists: (path) => paths.includes(path) }),
    ...(run && { run: (words, limits) => run(words, (real) => host.run(real, limits)) }),
  };
}

/**
 * Runs a built-in pack on this host through the real runner, with these parameters at the local
 * level.
 */
export async function packOnMachine(
  name: string,
  parameters: Readonly<Record<string, unknown>>,
  simulation: Simulation = {},
): Promise<PackOnMachine> {
  const local = mkdtempSync(join(tmpdir(), 'opsbro-packs-'));
  mkdirSync(join(local, name));
  writeFileSync(join(local, name, 'parameters.yaml'), JSON.stringify(parameters));
  cache = new ParseCache(cache);
  const tree = loadPackTree({
    cache,
    places: [
      { level: 'core', path: 'packs' },
      { level: 'local', path: local },
    ],
    memory: new LastGoodCache(),
    validators: packValidators(createLanguage()),
  });
  expect(tree.faults).toEqual([]);
  const pack = tree.packs.find((each) => each.name === name);
  if (pack === undefined) throw new Error(`there is no pack ${name}`);
  const collectors = (await loadCollectors({ ...tree, packs: [pack] })).filter(
    (each) => each.pack === name,
  );
  const root = join(local, 'root');
  const log = new QuietLog();
  const told: unknown[] = [];
  const tell = (...words: unknown[]) => void told.push(words);
  const runner = new CollectorRunner({
    clock: systemClock,
    random: seededRandom(1),
    host: simulatedHost(simulation, root),
    groups: () => new Set(simulation.groups),
    sink: { samples: tell, status: tell, facts: tell, event: tell },
    log,
    collectors,
    settings: {},
    cpuMs: () => process.cpuUsage().user / 1_000,
  });
  const evaluator = createEvaluator({
    clock: systemClock,
    random: seededRandom(1),
    host: createMachineFacts({
      cluster: standaloneClusterFacts(NO_GROUPS, () => false),
      environment: {},
      ...(simulation.paths && { root }),
    }),
    collectors: {
      names: () => runner.names(),
      report: (each) => (runner.has(each) ? runner.report(each) : undefined),
      data: (each) => runner.tree(each),
    },
    configuration: () => ({}),
  });
  const numberOf = (collector: string, path: string) =>
    runner.tree(collector)?.samples.find(({ series }) => series.path === `${collector}.${path}`)
      ?.value;
  return {
    run: () => runner.runNow(name),
    runOf: (collector) => runner.runNow(collector),
    value: (path) => numberOf(name, path),
    numberOf,
    get facts() {
      return Object(runner.tree(name)?.facts ?? {}) as Readonly<Record<string, unknown>>;
    },
    factsOf: (collector) => Object(runner.tree(collector)?.facts),
    verdicts: packVerdicts(pack, (roots) => evaluator.surroundings(roots)),
    everything: () => JSON.stringify([told, log.lines, runner.state(), runner.tree(name)]),
    [Symbol.dispose]() {
      runner.stop();
      rmSync(local, { recursive: true, force: true });
    },
  };
}
