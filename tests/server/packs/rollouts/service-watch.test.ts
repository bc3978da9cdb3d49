import { expect, test } from 'vitest';
import { baselineOf } from '@/common/monitoring/health-signals';
import { evaluateRollout } from '@/common/packs/rollout-progress';
import { clientRoleSignals } from '@/server/packs/rollouts/service-signals';
import { ServiceWatch } from '@/server/packs/rollouts/service-watch';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';

const OK = { response: 'ok', output: 'HTTP 200' };
const ERROR = { response: 'error', output: 'HTTP 500' };
const DOWN = { response: 'none', output: 'connection refused' };
const OFFLINE = { response: undefined, output: 'app is not reporting' };

interface Site {
  db?: object;
  app?: object;
  /** The health of the client's role without a port. */
  worker?: string;
}

/**
 * Updates a database whose client is not in the wave.
 * @param after the state of the site, by the seconds since the change
 */
async function roll(before: Site, after: (second: number) => Site) {
  const clock = new FakeClock();
  let site = before;
  const probeOf = (id: string) => ({
    ...{ memberId: id, nodeId: id, nodeName: id, roleId: `site.${id}`, service: id, port: 80 },
    ...{ request: 'http', isLocal: true, isClient: false, isDeclared: true, isSilenced: false },
    ...(site[id] ?? OK),
  });
  const client = () => ({
    ...{ nodeId: 'app', name: 'app' },
    definedRoles: [{ id: 'site.worker', name: 'worker', health: site.worker ?? 'passing' }],
  });
  const watch = new ServiceWatch({
    clock,
    log: new QuietLog(),
    memberProber: {
      probe: async (ids) => ids.map(probeOf),
      repeat: async (probes) => probes.map(({ memberId }) => probeOf(memberId)),
    },
  });
  await watch.takeBaselines(['db'], new Map([['db', [client()]]]));
  const known = baselineOf(clientRoleSignals(client()));
  const nodes = [{ nodeId: 'db', wave: 1, state: 'taken', sinceMs: 0, reason: '', known }];
  const plan = { waves: ['1', 'all'], holdMs: 3_600_000 };
  const started = { plan, nodes, state: 'running', wave: 1, heldMs: 0, lookedMs: clock.wallMs() };
  let rollout = watch.withBaselines(started, ['db']);
  let second = 0;
  for (; second < 300 && rollout.state === 'running'; second += 2) {
    site = after(second);
    const seen = { nodeId: 'db', name: 'db', presence: 'here', steps: [], definedRoles: [] };
    const [db] = watch.observe(rollout.nodes, [{ ...seen, signs: clientRoleSignals(client()) }]);
    rollout = evaluateRollout(rollout, new Map([['db', db]]), clock.wallMs());
    watch.probeDue(rollout.nodes);
    await clock.advance(2_000);
  }
  return { state: rollout.state, reason: rollout.reason, second };
}

test.each([
  ['returns errors', { app: ERROR }, /app responds on port 80 with HTTP 500$/, 30],
  ['exits', { app: DOWN }, /app is unreachable on port 80/, 120],
  ['has a role that fails', { worker: 'failing' }, /the service worker is failing/, 120],
])('a wave fails if a client then %s', async (_, site, text, seconds) => {
  const { state, reason, second } = await roll({}, () => site);
  expect([state, reason]).toEqual(['undone', expect.stringMatching(/^db: on its client app, /)]);
  expect(reason).toMatch(text);
  expect(second - seconds).toBeGreaterThanOrEqual(0);
  expect(second - seconds).toBeLessThan(10);
});

test.each([
  ['failed before', { app: ERROR, worker: 'failing' }, () => ({ app: ERROR, worker: 'failing' })],
  ['had no result before', { worker: 'unknown' }, () => ({ worker: 'failing' })],
  ['goes offline', {}, () => ({ app: OFFLINE, worker: 'unknown' })],
  ['needs 20 s to reconnect', {}, (second) => (second < 20 ? { app: ERROR } : {})],
  [
    'fails while the service takes 90 s to start',
    {},
    (second) => ({ ...(second < 90 && { db: DOWN }), ...(second < 110 && { app: ERROR }) }),
  ],
  ['is silenced', {}, () => ({ app: { ...ERROR, isSilenced: true } })],
])('a wave passes if a client %s', async (_, before, after) => {
  expect(await roll(before, after)).toMatchObject({ state: 'running', reason: '' });
});
