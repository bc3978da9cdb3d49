import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { CollectedData } from '@/agent/collectors/collector-lifecycle';
import { CheckRunner } from '@/agent/monitoring/checks/check-runner';
import { CheckStore } from '@/agent/monitoring/checks/check-store';
import { collectorScope } from '@/agent/monitoring/expression/collector-scope';
import { seededRandom } from '@/common/base/random';
import { scopeOf } from '@/common/expression/scope';
import type { CollectorState } from '@/common/fleet/collector';
import { nodeCheckFiles } from '@/server/packs/forms/custom-check-files';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { checkPack, language } from './check-file';

/** Runs one check; every collector has the state and data in `source`. */
function start(definition: string) {
  const clock = new FakeClock();
  const random = seededRandom(1);
  const log = new QuietLog();
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-checks-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const source: { state: CollectorState; data?: CollectedData } = { state: 'error' };
  const report = () => ({ state: source.state, reason: 'test', intervalMs: 10_000, pack: 'test' });
  const collector = collectorScope({ names: () => [], report, data: () => source.data }, clock);
  const runner = new CheckRunner({
    clock,
    random,
    log,
    evaluator: {
      language,
      surroundings: (roots) => ({ clock, random, scope: scopeOf({ collector, ...roots }) }),
    },
    groups: () => new Set(),
    sink: { samples: () => undefined },
    store: new CheckStore(join(directory, 'checks.json'), log),
    searchPath: '',
  });
  runner.load([checkPack({ subject: definition })]);
  async function afterAnHour() {
    await clock.advance(3_600_000);
    return runner.run('subject');
  }
  return { clock, source, runner, afterAnHour };
}

test.each([
  'smart/checks/health',
  'mdraid/checks/arrays',
  'linux/checks/inodes',
  'linux/checks/read-only',
  'linux/checks/clock-sync',
  'linux/checks/failed-units',
])('%s is unknown if its collector fails, and absent if it is disabled', async (path) => {
  const { source, afterAnHour } = start(readFileSync(`packs/${path}.yaml`, 'utf8'));
  expect(await afterAnHour()).toMatchObject({
    applies: true,
    state: 'unknown',
    output: expect.stringContaining(': test'),
  });
  source.state = 'not-eligible';
  expect(await afterAnHour()).toMatchObject({ applies: false });
});

test('a critical check does not disappear when its collector starts to fail', async () => {
  const { clock, source, runner, afterAnHour } = start(
    'summary: RAID\nif: "{{collector.raid.count}} > 0"\ncritical_if: "True"\nattempts: 1',
  );
  source.state = 'ok';
  source.data = {
    atMs: clock.wallMs(),
    samples: [],
    facts: { count: 1 },
    factsJson: '{"count":1}',
  };
  expect(await runner.run('subject')).toMatchObject({ state: 'critical' });
  source.state = 'error';
  expect(await afterAnHour()).toMatchObject({
    applies: true,
    state: 'unknown',
    output: expect.stringContaining('has had no data since'),
  });
});

test('a check from the form skips an absent metric, but not a failing collector', async () => {
  const [file] = nodeCheckFiles(
    {
      kind: 'node',
      name: 'raid',
      summary: 'RAID',
      path: ['raid', 'count'],
      group: '',
      direction: 'above',
      warning: 1,
      critical: null,
      for: '1m',
      skipsMissing: true,
    },
    new Map(),
  );
  const { clock, source, runner, afterAnHour } = start(file?.text ?? '');
  expect(await afterAnHour()).toMatchObject({ applies: true, state: 'unknown' });
  source.state = 'ok';
  source.data = { atMs: clock.wallMs(), samples: [], facts: {}, factsJson: '{}' };
  expect(await runner.run('subject')).toMatchObject({ applies: false });
  source.data = { ...source.data, facts: { count: 0 } };
  expect(await runner.run('subject')).toMatchObject({ applies: true });
});
