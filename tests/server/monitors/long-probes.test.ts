import { expect, test } from 'vitest';
import { RequestDispatcher } from '@/agent/api/requests/request-dispatcher';
import { LongProbes } from '@/agent/collectors/probe/long-probes';
import { monitorDefinition, type ProbedMonitor } from '@/common/monitoring/monitor';
import { isLongProbe, type Probe } from '@/common/monitoring/probe';
import { capabilityFor, probeOf } from '@/common/monitoring/probe-request';
import { ProbeQueue } from '@/server/monitors/probe-queue';
import { openRequestModule } from '@/server/platform/requests/request-service';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

const probeWith = (options: object): Probe =>
  probeOf(
    monitorDefinition.parse({ type: 'http', target: 'http://a.test', ...options }) as ProbedMonitor,
    { P: 'a&b' },
  );

test.each([
  [{ timeout: '10s' }, 'monitors'],
  [{ json: ['a[0].b = 1'], servername: '' }, 'probe-definitions'],
  [{ body: `p=\${P}`, encode_secrets: true }, 'probe-definitions'],
  [{ timeout: '11s' }, 'extended-probes'],
  [{ slow: '20s' }, 'extended-probes'],
  [{ json: ['a[*].b = 1'] }, 'extended-probes'],
  [{ servername: 'b.test' }, 'extended-probes'],
])('%j needs the capability %s', (options, capability) => {
  const probe = probeWith(options);
  expect(capabilityFor(probe)).toBe(capability);
  if (capability !== 'extended-probes')
    expect(JSON.stringify(probe)).not.toMatch(/servername|encode_secrets/);
});

test('probes that take 60 s get their results, and delay no other probe', async () => {
  const [clock, log, stop] = [new FakeClock(), new QuietLog(), new AbortController()];
  const node = { id: 'web', name: 'web', capabilities: null };
  const database = {
    channel: { isShared: false },
    query: async () => ({ rows: [{ ...node, deviceState: null }] }),
  };
  const { requests, endpoint } = openRequestModule({ database, clock, log } as never);
  const probe = async ({ probes }: { probes: (Probe | null)[] }) => {
    if (probes.some(isLongProbe)) await new Promise<void>((done) => clock.after(61_000, done));
    return probes.map(() => ({ state: 'ok', output: '', latencyMs: 1 }));
  };
  const agent = new RequestDispatcher({ answerers: { probe }, answers: 'all', clock, log });
  const serving = (async () => {
    for await (const request of endpoint.follow('web', stop.signal))
      void agent.answer(request).then((answer) => answer && endpoint.answer('web', answer));
  })();
  const queue = new ProbeQueue(requests.ask);
  const results: string[] = [];
  for (let round = 0; round < 5; round++) {
    for (const timeout of ['60s', '5s'])
      void queue
        .send(node, probeWith({ timeout }))
        .then(({ state }) => results.push(`${timeout} ${state}`));
    await clock.advance(1_000);
  }
  expect(results.splice(0)).toEqual(Array(5).fill('5s ok'));
  for (let second = 0; second < 125; second++) await clock.advance(1_000);
  expect(results).toEqual(Array(5).fill('60s ok'));
  stop.abort();
  await serving;
});

test('a pack reports the last finding of a long probe while the next one runs', async () => {
  const probes = new LongProbes<string>();
  const running: ((finding: string) => void)[] = [];
  const latest = () => probes.latest('a', 1, () => new Promise((done) => running.push(done)));
  const first = latest();
  running[0]?.('up');
  expect([await first, await latest(), await latest(), running.length]).toEqual([
    'up',
    'up',
    'up',
    2,
  ]);
  running[1]?.('down');
  expect(await latest()).toBe('down');
});

// The leak guard fails this test if the wait's timer is still running.
test('a probe that ends early cancels its wait', async () => {
  const probes = new LongProbes<string>();
  await probes.latest('a', 60_000, async () => 'up');
  expect(await probes.latest('a', 60_000, async () => 'down')).toBe('down');
});
