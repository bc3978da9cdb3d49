import { cpSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { BaselineStore } from '@/agent/monitoring/checks/baseline-store';
import { CheckRunner } from '@/agent/monitoring/checks/check-runner';
import { CheckStore } from '@/agent/monitoring/checks/check-store';
import type { CheckPack } from '@/agent/monitoring/checks/load-checks';
import { collectorScope } from '@/agent/monitoring/expression/collector-scope';
import { seededRandom } from '@/common/base/random';
import { scopeOf } from '@/common/expression/scope';
import { pickCheckStatus, reportedCheckStatus } from '@/common/monitoring/check-status';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { language } from './check-file';

/** A restartable check runner on collector data that the test sets. */
export class RunningChecks {
  clock = new FakeClock();
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-items-'));
  /** By collector: its data, or a state without data such as `error`. */
  data: Record<string, unknown> = {};
  /** When the collectors last had data. Default: just now. */
  dataMs: number | undefined;
  /** How many values of collectors the checks have read. */
  reads = 0;
  /** Files that `file_exists` does not find. */
  readonly deleted = new Set<string>();
  /** What cluster functions query. */
  cluster: unknown;
  readonly host = {
    platform: 'linux',
    fileKind: async (path) => (this.deleted.has(path) ? undefined : 'file'),
  };
  pack: CheckPack;
  runner: CheckRunner;
  #changes: string[] = [];
  readonly #skips: boolean;

  /** @param skips whether unchanged inputs are recognised */
  constructor(pack: CheckPack, skips = true) {
    this.#skips = skips;
    this.pack = pack;
    this.runner = this.#start();
    onTestFinished(() => rmSync(this.directory, { recursive: true }));
  }

  restart(whileStopped?: () => void) {
    this.runner.stop();
    whileStopped?.();
    this.runner = this.#start();
  }

  /** Restarts without the final write. */
  crash() {
    const copy = `${this.directory}.copy`;
    cpSync(this.directory, copy, { recursive: true });
    this.runner.stop();
    rmSync(this.directory, { recursive: true });
    renameSync(copy, this.directory);
    this.runner = this.#start();
  }

  /** Runs the collectors every 30 seconds. Returns the items' state changes since the last call. */
  async collect(times = 1) {
    for (let at = 0; at < times; at++) {
      for (const name of Object.keys(this.data)) this.runner.collectorRan(name);
      for (const ms of [100, 29_900]) {
        await this.clock.advance(ms);
        await new Promise(setImmediate);
      }
    }
    return this.#changes.splice(0);
  }

  states(check: string) {
    const { items = [] } = this.runner.report(check);
    return Object.fromEntries(items.map(({ name, state }) => [name, state]));
  }

  #start() {
    const { clock, host } = this;
    const [random, log] = [seededRandom(1), new QuietLog()];
    const stateOf = (name) =>
      typeof this.data[name] === 'object' ? 'ok' : (this.data[name] ?? 'not-eligible');
    const parsed = new Map();
    const collector = collectorScope(
      {
        names: () => [],
        report: (name) => ({ state: stateOf(name), reason: 'test', intervalMs: 30_000, pack: '' }),
        data: (name) => {
          if (stateOf(name) !== 'ok') return undefined;
          const factsJson = JSON.stringify(this.data[name]);
          if (!parsed.has(factsJson)) parsed.set(factsJson, JSON.parse(factsJson));
          const atMs = this.dataMs ?? clock.wallMs();
          return { atMs, samples: [], facts: parsed.get(factsJson), factsJson };
        },
      },
      clock,
    );
    const lookup = (path) => {
      this.reads += 1;
      return collector.lookup(path);
    };
    const runner = new CheckRunner({
      clock,
      random,
      log,
      evaluator: {
        language,
        ...(this.#skips && { markOf: collector.markOf }),
        surroundings: (roots) => ({
          clock,
          random,
          host: { ...host, cluster: this.cluster },
          scope: scopeOf({ collector: { ...collector, lookup }, ...roots }),
        }),
      },
      collectorState: stateOf,
      nodeId: 'abc',
      nodeName: () => 'db-1',
      groups: () => new Set(Object.keys(this.data)),
      sink: { samples: () => undefined },
      store: new CheckStore(join(this.directory, 'checks.json'), log),
      baselines: new BaselineStore({ clock, log, path: join(this.directory, 'baselines.json') }),
      searchPath: process.env.PATH ?? '',
      onChange: (report, events) => {
        const status = { check: report.id, ...pickCheckStatus(report), explanationJson: '' };
        const { error } = reportedCheckStatus.safeParse(status);
        if (error) this.#changes.push(`invalid report: ${error.message}`);
        for (const event of events) {
          if (event.item && event.kind === 'state')
            this.#changes.push(`${report.name} ${event.to}: ${event.output}`);
        }
      },
    });
    runner.load([this.pack]);
    runner.start();
    return runner;
  }
}
