import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { CheckRunner } from '@/agent/monitoring/checks/check-runner';
import { CheckStore } from '@/agent/monitoring/checks/check-store';
import { CheckReporter } from '@/agent/reporting/check-reporter';
import type { Json } from '@/common/base/json';
import { seededRandom } from '@/common/base/random';
import type { CheckExplanationPart, CheckHistoryEntry } from '@/common/monitoring/check-report';
import { type ReportedCheckStatus, reportedCheckStatus } from '@/common/monitoring/check-status';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { checkPack, language, surroundings } from '../monitoring/checks/check-file';

const FILES = {
  value: [
    'summary: A value',
    'critical_if: "{{collector.a.b}} > 5"',
    'interval: 10s',
    'attempts: 2',
    'critical_output: "{{collector.a.b}} is too much"',
    'ok_output: "{{collector.a.b}} is fine"',
  ].join('\n'),
  other: 'summary: Not here\nif_group: bsd\nwarning_if: "1"\ninterval: 10s',
};

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-telling-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

interface Told {
  readonly standing: ReportedCheckStatus;
  readonly events: readonly CheckHistoryEntry[];
}

/** An agent's checks and their reports. */
class Telling {
  readonly clock = new FakeClock();
  readonly log = new QuietLog();
  readonly runner: CheckRunner;
  readonly teller: CheckReporter;
  data: Json = { a: { b: 1 } };
  #events: readonly CheckHistoryEntry[] = [];
  told: Told[] = [];

  constructor() {
    const { clock, log } = this;
    this.runner = new CheckRunner({
      clock,
      random: seededRandom(7),
      log,
      evaluator: { language, surroundings: surroundings(() => this.data, clock) },
      groups: () => new Set(['linux']),
      sink: { samples: () => undefined },
      store: new CheckStore(join(directory, 'checks.json'), log),
      searchPath: '',
      onChange: (report, events) => this.teller.changed(report, events),
    });
    this.teller = new CheckReporter({
      clock,
      log,
      sink: {
        add: (section, ...items) => {
          if (section === 'checkEvents') this.#events = items as readonly CheckHistoryEntry[];
          else this.told.push({ standing: items[0] as ReportedCheckStatus, events: this.#events });
        },
      },
      reports: () => this.runner.reports(),
      report: (id) => this.runner.report(id),
      explain: (id) => this.runner.explain(id),
    });
    this.runner.load([checkPack(FILES)]);
    this.teller.look();
    this.runner.start();
  }

  /** Feeds one value per interval and returns the resulting reports. */
  async see(...values: readonly number[]): Promise<Told[]> {
    this.told = [];
    for (const b of values) {
      this.data = { a: { b } };
      this.runner.collectorRan('a');
      await this.clock.advance(10_000);
    }
    return this.told;
  }
}

const statesOf = (told: readonly Told[]) =>
  told.map(({ standing: { check, state, soft } }) => {
    return `${check} ${state}${soft === null ? '' : ` (${soft.state} ${soft.attempt})`}`;
  });

function explanationOf(told: readonly Told[]): string | undefined {
  const json = told.at(-1)?.standing.explanationJson ?? '';
  if (json === '') return undefined;
  const [part] = JSON.parse(json) as readonly CheckExplanationPart[];
  const [leaf] = part?.explanation.root.children ?? [];
  return `${part?.key}: ${leaf?.text} = ${leaf?.outcome.is === 'value' && leaf.outcome.shown}`;
}

describe('check status reporting', () => {
  test('reports all checks initially, then nothing while unchanged', async () => {
    const agent = new Telling();
    expect(statesOf(agent.told)).toEqual(['test.value pending', 'test.other pending']);
    expect(statesOf(await agent.see(1, 1, 1))).toEqual(['test.other pending', 'test.value ok']);
    expect(agent.told[0]?.standing).toMatchObject({ applies: false, reason: /group bsd/ });
    expect(await agent.see(1, 1, 1, 1, 1, 1)).toEqual([]);
  });

  test('reports the new wording of an OK check within a minute', async () => {
    const agent = new Telling();
    await agent.see(1, 1, 2);
    const report = { ...agent.runner.report('test.value'), output: 'set-up is complete' };
    agent.teller.changed(report, []);
    expect(statesOf(await agent.see(2, 2, 2, 2, 2, 2))).toEqual(['test.value ok']);
  });

  test('reports soft failures, hard failures and recoveries immediately', async () => {
    const agent = new Telling();
    await agent.see(1, 1);
    const told = await agent.see(9, 9, 1);
    expect(statesOf(told)).toEqual([
      'test.value ok (critical 1)',
      'test.value critical',
      'test.value critical',
      'test.value ok',
    ]);
    expect(told.map(({ events }) => events.map(({ kind }) => kind))).toEqual([
      [],
      ['state'],
      [],
      ['state'],
    ]);
    for (const { standing } of told) expect(reportedCheckStatus.parse(standing)).toEqual(standing);
  });

  test('keeps the explanation from the start of a problem until recovery', async () => {
    const agent = new Telling();
    await agent.see(1, 1);
    expect(explanationOf(await agent.see(9, 9))).toBe('critical_if: {{collector.a.b}} = 9');
    expect(explanationOf(await agent.see(7, 7, 7, 7, 7, 7, 7))).toBe(
      'critical_if: {{collector.a.b}} = 9',
    );
    expect(explanationOf(await agent.see(1))).toBeUndefined();
    expect(explanationOf(await agent.see(8, 8))).toBe('critical_if: {{collector.a.b}} = 8');
  });

  test('reports output changes every minute, or every five minutes while OK', async () => {
    const agent = new Telling();
    await agent.see(1, 1);
    const minute = Array.from({ length: 6 }, (_, index) => index / 10);
    const fiveMinutes = [...minute, ...minute, ...minute, ...minute, ...minute];
    const well = await agent.see(...fiveMinutes, ...fiveMinutes);
    expect(well).toHaveLength(2);
    await agent.see(9, 9);
    const bad = await agent.see(...fiveMinutes.map((value) => 10 + value));
    expect(bad.length).toBeGreaterThanOrEqual(4);
    expect(bad.length).toBeLessThanOrEqual(5);
    expect(bad.at(-1)?.standing.output).toMatch(/^10\.\d is too much$/);
  });

  test('resends everything on resync', async () => {
    const agent = new Telling();
    await agent.see(9, 9, 9);
    agent.told = [];
    agent.teller.forget();
    agent.teller.look();
    expect(statesOf(agent.told)).toEqual(['test.value critical', 'test.other pending']);
    expect(explanationOf(agent.told.slice(0, 1))).toBe('critical_if: {{collector.a.b}} = 9');
  });

  test('omits a check that was removed with its pack', async () => {
    const agent = new Telling();
    await agent.see(1, 1, 2);
    agent.runner.load([checkPack({ other: FILES.other })]);
    agent.teller.look();
    agent.told = [];
    await agent.clock.advance(600_000);
    expect(agent.log.lines.filter(({ level }) => level === 'error')).toEqual([]);
    expect(statesOf(agent.told)).toEqual([]);
  });
});
