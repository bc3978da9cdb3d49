import { afterEach, beforeEach, expect, test } from 'vitest';
import { respond } from '@/agent/api/local/local-routes';
import { ClusterRig } from './cluster-rig';

let rig: ClusterRig;
beforeEach(() => {
  rig = new ClusterRig();
});
afterEach(() => rig.end());

const get = (api, pathname) =>
  respond(api, { method: 'GET', pathname, query: new URLSearchParams(), body: '' });

const TRANSITIONS = {
  async 'the first start'(cluster) {
    void cluster.start();
  },
  async 'a new node key'(cluster) {
    await cluster.start();
    cluster.identityChanged();
  },
  async 'two restarts'(cluster) {
    await cluster.start();
    cluster.identityChanged();
    cluster.identityChanged();
  },
};

test.each(Object.keys(TRANSITIONS))('calls wait for gossip during %s', async (name) => {
  const { cluster, api } = rig.create('one');
  await TRANSITIONS[name](cluster);
  while (cluster.membership !== undefined) await Promise.resolve();
  const [members, member, history] = await Promise.all(
    ['/v1/members', '/v1/members/one', '/v1/history/members'].map((path) => get(api, path)),
  );
  expect(members).toEqual([member]);
  expect(member).toMatchObject({ state: 'alive' });
  expect(history).toBeInstanceOf(Array);
});

test('a call fails with the reason when gossip stays off', async () => {
  const { cluster, api } = rig.create('one', { isEnabled: false });
  void cluster.start();
  await expect(get(api, '/v1/members')).rejects.toMatchObject({
    code: 'CONFLICT',
    message: 'Gossip is disabled: gossip.enabled is false.',
  });
});
