import { expect, test } from 'vitest';
import { EvidenceReporter } from '@/agent/reporting/evidence-reporter';
import { type CheckEvidence, checkEvidence } from '@/common/monitoring/check-evidence';
import { FakeClock } from '@/tests/support/fake-clock';

const REDIS = { service: 'redis', units: ['redis-server', 'valkey'] };
const java = { pid: 7, name: 'java', user: 'app', cpu_percent: 99, rss_bytes: 1 };

function reporting(answers: 'all' | 'checks' = 'all') {
  const captured: CheckEvidence[] = [];
  const clock = new FakeClock();
  const reporter = new EvidenceReporter({
    clock,
    config: { answers, logs: { units: ['shop', 'redis-server'], files: ['/srv/*'] } },
    host: {
      run: async () => ({
        kind: 'ended',
        code: 0,
        stdout: `${'x'.repeat(900)}\n`.repeat(30),
        stderr: '',
      }),
    },
    sink: { add: (_, ...all) => void captured.push(...all.map((one) => checkEvidence.parse(one))) },
    collectorsOf: (check) => new Set(check === 'custom.busy' ? ['cpustats'] : []),
    processFacts: () => ({ by_cpu: [java], by_memory: [] }),
    matchedLines: (check) =>
      check === 'custom.errors' ? { source: '/srv/app.log', lines: ['ERROR'] } : undefined,
  });
  const change = (check: string, item?: string, to: 'critical' | 'ok' = 'critical') =>
    reporter.changed(check === 'redis.answers' ? { traits: REDIS } : {}, [
      { kind: 'state', from: 'warning', to, atMs: 1, output: '', check, item },
    ]);
  return { captured, change, clock };
}

test.each([
  ['linux.services', 'shop.service', ['shop.service']],
  ['linux.services', 'vault.service', []],
  ['linux.services', '*.service', []],
  ['linux.disks', '/srv/a.mount', []],
  ['redis.answers', undefined, ['redis-server']],
  ['custom.errors', undefined, ['/srv/app.log']],
])(
  '%s %s captures the logs %j, and only if the server may read them',
  async (check, item, sources) => {
    const [open, restricted] = [reporting(), reporting('checks')];
    await open.change(check, item);
    await restricted.change(check, item);
    expect(open.captured.map(({ log }) => log?.source)).toEqual(sources);
    expect(restricted.captured).toEqual([]);
  },
);

test('failures capture top processes, at most 20 times in ten minutes', async () => {
  const { captured, change, clock } = reporting();
  await change('custom.busy', undefined, 'ok');
  expect(captured).toEqual([]);
  for (let count = 0; count < 30; count++) await change('custom.busy');
  await clock.advance(600_000);
  await change('custom.busy');
  expect(captured.map(({ processes }) => processes?.by_cpu)).toEqual(Array(21).fill([java]));
});
