import { beforeEach, expect, test } from 'vitest';
import { newEpoch } from '@/agent/uplink/epoch';
import { EpochState } from '@/agent/uplink/epoch-state';
import { ReportCollector } from '@/agent/uplink/report-collector';
import { SlotTable } from '@/agent/uplink/slot-table';
import { seededRandom } from '@/common/base/random';
import { REPORT_LIMITS, type Report, report as reportSchema } from '@/common/protocol/report';
import { frameLength } from '@/common/protocol/sample-frame';
import { sessionProof } from '@/common/protocol/session';
import { wire } from '@/common/protocol/wire';
import { changeOf, checkDocument, standingOf } from '../../server/monitoring/reported';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { upTo } from '../../support/up-to';
import { seriesOf } from './series-of';

const clock = new FakeClock();
let reports: Report[];
let series: string[];
let log: QuietLog;

beforeEach(() => {
  reports = [];
  series = [];
  log = new QuietLog();
});

function collectorOf(slotsMax?: number): ReportCollector {
  let epochs = 1;
  const epochState = () =>
    new EpochState(`epoch${String(epochs++).padStart(15, '0')}`, new SlotTable(slotsMax));
  return new ReportCollector({
    clock,
    log,
    epoch: epochState(),
    nextEpoch: epochState,
    appliedRevision: () => 0,
    isReceived: () => true,
    onReport: (report, added) => {
      reports.push(report);
      for (const { slot, metric } of added) series.push(`${report.epoch} ${slot} ${metric}`);
    },
  });
}

test('every report stays within the server limits for any input', () => {
  const collector = collectorOf();
  const one = seriesOf('one');
  for (const atMs of upTo(600)) collector.samples(atMs, [{ series: one, value: atMs }]);
  collector.samples(
    700,
    upTo(REPORT_LIMITS.samples + 5).map((value) => ({ series: one, value })),
  );
  for (const number of upTo(1_200)) {
    collector.event({ kind: 'agent-started', atMs: number, text: 'x'.repeat(2_000) });
  }
  for (const number of upTo(100)) collector.facts(`c${number}`, { text: 'x'.repeat(60_000) });
  for (const number of upTo(1_100)) {
    const check = `test.c${number}`;
    const explanationJson = JSON.stringify(['x'.repeat(16_000)]);
    const event = changeOf(check, 'ok', 'critical', 'x'.repeat(4_000));
    collector.add('checkEvents', event);
    collector.add('checks', standingOf(check, { state: 'critical', explanationJson }));
  }
  for (const number of upTo(600)) {
    collector.add('documents', checkDocument(`test.c${number}`, { summary: 'x'.repeat(500) }));
    collector.add('groupChanges', {
      atMs: number,
      change: 'added',
      group: 'g',
      source: 'hosting',
      detector: '',
    });
  }
  collector.facts('monster', { text: 'x'.repeat(600_000) });
  collector.stop();
  for (const report of reports) expect(reportSchema.safeParse(report).success).toBe(true);
  const frames = reports.flatMap((report) => report.frames);
  expect(frames.reduce((sum, frame) => sum + frameLength(frame), 0)).toBe(
    600 + REPORT_LIMITS.samples + 5,
  );
  expect(reports.flatMap(({ events }) => events).length).toBe(1_200);
  expect(reports.flatMap(({ facts }) => facts).length).toBe(101);
  expect(reports.flatMap(({ checks }) => checks).length).toBe(1_100);
  expect(reports.flatMap(({ checkEvents }) => checkEvents).length).toBe(1_100);
  expect(reports.flatMap(({ documents }) => documents).length).toBe(600);
  expect(reports.flatMap(({ groupChanges }) => groupChanges).length).toBe(600);
  for (const report of reports) expect(wire.encode(report).length).toBeLessThan(1_048_576);
  expect(reports.map(({ sequence }) => sequence)).toEqual(upTo(reports.length));
});

test('the latest update of a check or document supersedes earlier ones', () => {
  const collector = collectorOf();
  for (const state of ['ok', 'warning', 'critical'] as const) {
    collector.add('checkEvents', changeOf('a.b', 'ok', state));
    collector.add('checks', standingOf('a.b', { state }));
    collector.add('documents', checkDocument('a.b', { summary: state }));
  }
  collector.stop();
  expect(reports).toMatchObject([
    { checks: [{ state: 'critical' }], checkEvents: [{}, {}, {}], documents: [{ key: 'a.b' }] },
  ]);
  expect(reports[0]?.documents[0]?.json).toContain('critical');
});

test('check events are reported within 100 ms, regardless of other pending data', async () => {
  const collector = collectorOf();
  collector.samples(1, [{ series: seriesOf('cpu'), value: 1 }]);
  await clock.advance(300);
  collector.add('checks', standingOf('a.b', { state: 'ok' }));
  await clock.advance(150);
  expect(reports).toEqual([]);
  collector.add('checkEvents', changeOf('a.b', 'ok', 'critical'));
  collector.add('checks', standingOf('a.b', { state: 'critical' }));
  await clock.advance(100);
  expect(reports).toMatchObject([{ checks: [{ state: 'critical' }] }]);
  await clock.advance(5_000);
  expect(reports).toHaveLength(1);
  collector.stop();
});

test('a series has one slot, by its object or by its name and labels', () => {
  const collector = collectorOf();
  const first = seriesOf('cpu');
  collector.samples(1, [
    { series: first, value: 1 },
    { series: seriesOf('cpu'), value: 2 },
    { series: { ...first, labels: { core: '1' } }, value: 3 },
  ]);
  collector.stop();
  expect(series).toEqual(['epoch000000000000001 0 cpu', 'epoch000000000000001 1 cpu']);
});

test('non-numeric values and invalid series are omitted', () => {
  const collector = collectorOf();
  collector.samples(1, [
    { series: seriesOf('nan'), value: Number.NaN },
    { series: seriesOf('m'.repeat(300)), value: 1 },
    { series: seriesOf('good'), value: 2 },
  ]);
  collector.stop();
  expect(series).toEqual(['epoch000000000000001 0 good']);
  expect(log.lines.map(({ message }) => message)).toEqual([
    'series not sent: name or label too long',
  ]);
});

test('exhausting the slots starts a new epoch and restarts numbering', () => {
  const collector = collectorOf(3);
  for (const number of upTo(7)) {
    collector.samples(number, [{ series: seriesOf(`m${number}`), value: number }]);
  }
  collector.stop();
  expect(reports.map(({ epoch, sequence }) => `${epoch} ${sequence}`)).toEqual([
    'epoch000000000000001 1',
    'epoch000000000000002 1',
    'epoch000000000000003 1',
  ]);
  expect(series).toContain('epoch000000000000003 0 m7');
});

test('the latest collector status supersedes earlier ones', () => {
  const collector = collectorOf();
  const status = {
    collector: 'load',
    pack: 'system',
    summary: '',
    state: 'pending' as const,
    reason: '',
    fix: '',
    sinceMs: 0,
    intervalMs: 10_000,
    lastRunMs: null,
    durationMs: 0,
    durationMsMean: 0,
    runs: 0,
    failures: 0,
    seriesCount: 0,
  };
  collector.status(status);
  collector.status({ ...status, state: 'ok' });
  collector.stop();
  expect(reports[0]?.statuses.map(({ state }) => state)).toEqual(['ok']);
});

test('a sample keeps its own timestamp', () => {
  const collector = collectorOf();
  const series = seriesOf('cpu');
  collector.samples(9_000, [
    { series, value: 1, atMs: 5_000 },
    { series, value: 2 },
  ]);
  collector.stop();
  expect(reports[0]?.frames.map(({ atMs }) => atMs)).toEqual([5_000, 9_000]);
});

test('epochs match the protocol format and sort by age', async () => {
  const random = seededRandom(5);
  const epochs: string[] = [];
  for (let count = 0; count < 50; count++) {
    await clock.advance(10);
    epochs.push(newEpoch(clock, random));
  }
  for (const epoch of epochs) {
    expect(sessionProof.shape.epoch.safeParse(epoch).success).toBe(true);
  }
  expect([...epochs].sort()).toEqual(epochs);
  expect(new Set(epochs).size).toBe(50);
});

test.each([
  ['fit after the others', [100, 100], 1, [200]],
  ['exceed the count with the others', [200, 100], 1, [200, 100]],
  ['exceed the length with the others', [100, 100], 2_000, [100, 100]],
  ['exceed any report', [100, 300], 1, [256, 144]],
])(
  'documents that %s are split only if they must be',
  (_, [first = 0, second = 0], length, sizes) => {
    const collector = collectorOf();
    const json = 'x'.repeat(length);
    const documents = (kind: 'check' | 'pack', count: number) =>
      upTo(count).map((number) => ({ kind, key: `k${number}`, json }));
    collector.add('documents', ...documents('check', first));
    collector.add('documents', ...documents('pack', second));
    collector.stop();
    expect(reports.map((report) => report.documents.length)).toEqual(sizes);
  },
);
