import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import { Reporter } from '@/agent/reporting/reporter';
import { DOCUMENT_KINDS } from '@/common/protocol/node-document';
import { rulesDocument, standingOf } from '@/tests/server/monitoring/reported';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';

/** Starts an agent whose check, rule and two detectors have not run. */
function start(detectorIds = ['a.one', 'a.two']) {
  const [clock, bus] = [new FakeClock(), new EventEmitter()];
  const check = { ...standingOf('a.up', { state: 'pending' }), id: 'a.up', runs: 0 };
  const first = { ...check, id: 'a.first', check: 'a.first' };
  const file = JSON.parse(rulesDocument('a.files', ['motd']).json);
  const [rule] = file.rules;
  rule.state = 'pending';
  const detectors = detectorIds.map((id) => ({
    ...{ id, pack: 'a', level: 'core', path: 'a.yaml', summary: '', source: 'detected' },
    ...{ condition: 'True', groups: [], intervalMs: 30_000 },
    ...{ state: 'pending', reason: '', gives: [], sinceMs: 1 },
  }));
  const sent: string[] = [];
  const add = (section, ...items) => {
    for (const { check: id, key = id, state, json = '' } of items) {
      const result = state ?? /"state":"(.*?)"/.exec(json)?.[1];
      if (result) sent.push(`${key} ${result}`);
      else if (section === 'ruleEvents') sent.push('event');
    }
  };
  const reporter = new Reporter({
    ...{
      clock,
      bus,
      log: new QuietLog(),
      sink: { add },
      checks: { reports: () => [first, check] },
    },
    sources: {
      ...Object.fromEntries(DOCUMENT_KINDS.map((kind) => [kind, () => []])),
      ...{ rules: () => [file], detector: () => detectors },
    },
  });
  reporter.start();
  // Without it, the node would be shown as healthy.
  expect(sent.splice(0)).toEqual(['a.first pending']);
  return { clock, bus, reporter, check, rule, detectors, sent };
}

const ALL_PENDING = ['a.one pending', 'a.two pending', 'a.files pending', 'a.up pending'];

test('first results are reported once, and a rule before its event', async () => {
  const { clock, bus, check, rule, detectors, sent } = start();
  check.state = 'critical';
  bus.emit('checkChanged', check, []);
  rule.state = 'drifted';
  bus.emit('rulesRan', [{ rules: 'a.files', rule: 'motd', text: '', changes: [] }]);
  expect(sent.splice(0)).toEqual(['a.up critical', 'a.files drifted', 'event']);
  for (const detector of detectors) {
    detector.state = 'matched';
    bus.emit('documentChanged', 'detector');
    await clock.advance(500);
  }
  await clock.advance(60_000);
  expect(sent).toEqual(['a.one matched', 'a.two matched']);
});

test('what has no result after four seconds is reported as pending', async () => {
  const { clock, sent } = start();
  await clock.advance(3_999);
  expect(sent).toEqual([]);
  await clock.advance(1);
  expect(sent).toEqual(ALL_PENDING);
});

test('a deployment reports outstanding results at once', () => {
  const { reporter, sent } = start();
  reporter.packsChanged();
  expect(sent).toEqual(ALL_PENDING);
});

test('a changed detector is reported with the others, so that the server shares the set', async () => {
  const { clock, bus, detectors, sent } = start();
  await clock.advance(60_000);
  detectors[1].state = 'matched';
  bus.emit('documentChanged', 'detector');
  await clock.advance(2_000);
  expect(sent.slice(ALL_PENDING.length)).toEqual(['a.one pending', 'a.two matched']);
});

test('a detector whose file name has a space is reported until it is removed', async () => {
  const { clock, reporter, detectors, sent } = start(['a.web', 'a.has web', 'a.web old']);
  await clock.advance(4_000);
  expect(sent.splice(0).slice(0, 3)).toEqual([
    'a.web pending',
    'a.has web pending',
    'a.web old pending',
  ]);
  reporter.packsChanged();
  expect(sent).toEqual([]);
  detectors.pop();
  reporter.packsChanged();
  expect(sent).toEqual(['a.web pending', 'a.has web pending']);
});
