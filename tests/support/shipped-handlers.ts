import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { stringify } from 'yaml';
import type { HandlerReport } from '@/agent/alerting/handlers/handler-queue';
import { HandlerRunner } from '@/agent/alerting/handlers/handler-runner';
import type { HandlerEvent } from '@/agent/packs/define-handler';
import { loadHandlers } from '@/agent/packs/handler-loader';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { ParseCache } from '@/agent/packs/parse-cache';
import type { CheckState } from '@/common/base/check-state';
import type { ParameterValue } from '@/common/base/parameter';
import type { ComplianceReport, ComplianceState } from '@/common/compliance/compliance';
import type { CheckReport } from '@/common/monitoring/check-report';
import { systemClock } from '@/common/node/system-clock';
import { QuietLog } from './quiet-log';

/** Saves parsing the other built-in packs for each test. */
let cache: ParseCache | undefined;

/** The handlers of the built-in packs, with local parameters and templates. */
export class ShippedHandlers implements Disposable {
  readonly #local = mkdtempSync(join(tmpdir(), 'opsbro-local-'));
  readonly #pack: string;
  readonly #runner: HandlerRunner;

  constructor(pack: string, variables: Readonly<Record<string, string>> = {}) {
    this.#pack = pack;
    this.#runner = new HandlerRunner({
      clock: systemClock,
      log: new QuietLog(),
      variables,
      node: () => ({ id: 'one', name: 'web-1', groups: ['linux'] }),
      ran: () => {},
    });
  }

  async open(parameters: Readonly<Record<string, ParameterValue>>): Promise<void> {
    this.#write('parameters.yaml', stringify(parameters));
    const places = [
      { level: 'core', path: 'packs' },
      { level: 'local', path: this.#local },
    ] as const;
    cache = new ParseCache(cache);
    const { packs, faults } = loadPackTree({
      places,
      cache,
      memory: new LastGoodCache(),
      validators: {},
    });
    expect(faults).toEqual([]);
    const own = packs.filter(({ name }) => name === this.#pack);
    this.#runner.use(await loadHandlers({ packs: own }));
  }

  template(name: string, text: string): void {
    this.#write(`templates/${name}`, text);
  }

  tell(happening: HandlerEvent): void {
    this.#runner.dispatch(happening);
  }

  /** Waits until this many events were handled, successfully or not. */
  async done(count: number): Promise<HandlerReport> {
    const [report] = this.#runner.reports();
    if (report === undefined) throw new Error(`the pack ${this.#pack} has no handler`);
    const handled = () => {
      const [{ handled = 0, failed = 0 } = {}] = this.#runner.reports();
      return handled + failed;
    };
    await expect.poll(handled, { timeout: 15_000, interval: 20 }).toBe(count);
    return this.#runner.reports()[0] ?? report;
  }

  [Symbol.dispose](): void {
    rmSync(this.#local, { recursive: true, force: true });
  }

  #write(name: string, text: string): void {
    const path = join(this.#local, this.#pack, name);
    mkdirSync(join(path, '..'), { recursive: true });
    writeFileSync(path, text);
  }
}

/** A check run event, with or without a state change. */
export function checkRan(
  before: CheckState,
  state: CheckState,
  output: string,
): HandlerEvent<'check'> {
  const check: CheckReport = {
    ...{ id: 'linux.disks', name: 'disks', pack: 'linux', level: 'core', path: '', reason: '' },
    ...{ summary: 'How full disks are.', way: 'evaluated', state, sinceMs: Date.UTC(2026, 0, 1) },
    ...{ applies: true, output, perfdata: [], isFlapping: false, changePercent: 0, soft: null },
    ...{ attempts: 1, forMs: 0, intervalMs: 10_000, lastResultMs: 0, durationMs: 1, runs: 9 },
  };
  return { on: 'check', check, before };
}

/** A run event for a file with one SSH rule. */
export function rulesRan(before: ComplianceState, state: ComplianceState): HandlerEvent {
  const rule = {
    name: 'no root over SSH',
    type: 'line',
    state,
    reason: 'audit only',
    version: '1',
  };
  const rules: ComplianceReport = {
    ...{ id: 'ssh.hardened', pack: 'ssh', level: 'core', path: '', summary: 'Who may come in.' },
    ...{ mode: 'audit', intervalMs: 60_000, state, sinceMs: Date.UTC(2026, 0, 1) },
    rules: [{ ...rule, differences: [], changes: [], sinceMs: 0, atMs: 1 }],
  };
  return { on: 'compliance', rules, before };
}

export function groupAdded(group: string): HandlerEvent {
  const change = { atMs: 1, change: 'added', group, source: 'detected', detector: 'x.y' } as const;
  return { on: 'group', change };
}

export function memberDied(name: string): HandlerEvent {
  const change = { atMs: 1, id: name, name, zone: 'paris', change: 'died', detail: '' } as const;
  return { on: 'node', change: { ...change, incarnation: 1, accusations: [] } };
}
