import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import type { Collector } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { CollectorRunner } from '@/agent/collectors/runner';
import { createSystemHost } from '@/agent/collectors/system-host';
import { collectorScope } from '@/agent/monitoring/expression/collector-scope';
import { Watches } from '@/agent/monitoring/watches';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import { seededRandom } from '@/common/base/random';
import { scopeOf } from '@/common/expression/scope';
import { FakeClock } from '../support/fake-clock';
import { shippedPacks } from '../support/pack-parameters';
import { packVerdicts } from '../support/pack-verdicts';
import { QuietLog } from '../support/quiet-log';

const SHIPPED = shippedPacks();

/** One restartable collector and its pack's checks, with real files and a fake clock. */
export class PackRig {
  readonly clock = new FakeClock();
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-rig-'));
  readonly host: Host = { ...createSystemHost(this.clock) };
  readonly watches = new Watches({
    allowedLogs: { units: ['shop'], files: [`${this.directory}/*.log`], containers: ['shop*'] },
    groups: () => new Set(['web']),
    names: () => ['web-1'],
    serverUrl: () => null,
  });
  /** By `pack.parameter`. Set them before the first run. */
  parameters: Record<string, unknown> = {};
  /** The content of `watches/watch.yaml`. */
  watch: object | undefined;
  runner: CollectorRunner | undefined;
  readonly #pack: string;
  readonly #collector: Collector;

  constructor(pack: string, collector: Collector) {
    this.#pack = pack;
    this.#collector = collector;
    onTestFinished(() => rmSync(this.directory, { recursive: true }));
  }

  write(name: string, text: string | Buffer): string {
    const path = join(this.directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  }

  /** Replaces what the host's small files say. */
  setFiles({ exists, list, tryText, readLink }: Host): void {
    Object.assign(this.host, { exists, list, tryText, readLink });
  }

  restart(): void {
    this.runner?.stop();
    this.runner = undefined;
  }

  /** Runs the collector after a delay, and returns a check's state and output. */
  async check(name: string, delayMs = 10_000): Promise<string> {
    const { clock } = this;
    const packs = SHIPPED.map((each) => this.#configured(each));
    const pack = packs.find((each) => each.name === this.#pack);
    this.watches.load(packs);
    this.runner ??= this.#start(pack);
    const { runner } = this;
    await clock.advance(delayMs);
    const { state, reason } = await runner.runNow(this.#collector.name);
    expect(state, reason).not.toBe('error');
    const values = {
      names: () => runner.names(),
      report: (each) => (runner.has(each) ? runner.report(each) : undefined),
      data: (each) => (runner.has(each) ? runner.tree(each) : undefined),
    };
    const collector = collectorScope(values, clock);
    const verdicts = packVerdicts(pack, (roots) => ({
      clock,
      scope: scopeOf({ collector, ...roots }),
    }));
    return (await verdicts.check(name)).replaceAll(`${this.directory}/`, '');
  }

  #configured(pack) {
    const parameters = pack.parameters.map((each) => ({
      ...each,
      value: this.parameters[`${pack.name}.${each.name}`] ?? each.value,
      level: `${pack.name}.${each.name}` in this.parameters ? 'local' : each.level,
    }));
    if (pack.name !== this.#pack || this.watch === undefined) return { ...pack, parameters };
    const document = { summary: 'Watch', ...this.watch };
    const file = {
      pack: pack.name,
      name: 'watch',
      enabled: true,
      document,
      at: () => 'watch.yaml',
    };
    return { ...pack, parameters, files: { ...pack.files, checks: [file] } };
  }

  #start(pack): CollectorRunner {
    const { clock, host } = this;
    const [log, ignore] = [new QuietLog(), () => undefined];
    return new CollectorRunner({
      ...{ clock, host, log, random: seededRandom(1), settings: {}, cpuMs: () => 0 },
      sink: { samples: ignore, status: ignore, facts: ignore, event: ignore },
      collectors: [
        {
          kind: 'ready',
          pack: pack.name,
          collector: this.#collector,
          parameters: collectorParameters(pack),
        },
      ],
      memory: new CollectorMemory({ clock, log, path: join(this.directory, 'collectors.json') }),
      agent: this.watches,
    });
  }
}
