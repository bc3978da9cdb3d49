import { expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { listLengths } from '@/packs/redis/list-lengths';
import { parseInfo } from '@/packs/redis/protocol/info';
import { RunningChecks } from '../agent/monitoring/checks/running-checks';
import { shippedPack } from '../support/pack-parameters';

const DATA = {
  redis: (length: number) => ({
    available: 1,
    product: 'Redis',
    lists: length < 0 ? [] : [{ name: 'jobs', length }],
  }),
  rabbitmq: (messages: number) => ({
    longest_queue_messages: 0,
    queues: { jobs: { name: 'jobs', type: 'classic', messages: Math.max(0, messages) } },
  }),
  postfix: (queued: number) => ({ queued: Math.max(0, queued) }),
};

test.each(Object.entries(DATA))(
  'a growing %s queue alerts until it is drained',
  async (pack, dataOf) => {
    const agent = new RunningChecks(shippedPack(pack));
    async function pass(minutes: number, lengthAt: (minute: number) => number): Promise<string[]> {
      const changes: string[] = [];
      for (let minute = 1; minute <= minutes; minute++) {
        agent.data = { [pack]: dataOf(lengthAt(minute)) };
        changes.push(...(await agent.collect(2)));
      }
      return changes.filter((change) => change.startsWith('backlog'));
    }
    expect(await pass(27, () => -1)).toEqual([]);
    expect(await pass(13, (minute) => 300 * minute)).toEqual([
      expect.stringMatching(/warning: .* has a growing backlog: 3,\d00 \w+ \(usually 0 \w+\)/),
    ]);
    expect(await pass(45, () => 3_900)).toEqual([]);
    expect(await pass(1, () => 0)).toEqual([expect.stringContaining('backlog ok')]);
  },
);

/** A server whose SCAN never ends, and finds the list `jobs` in every step. */
function endlessRedis(role = 'master') {
  const info = parseInfo(`redis_version:7.0.15\nredis_mode:standalone\nrole:${role}\ndb2:keys=9`);
  const server = { nowMs: 0, commands: [] as string[], length: { text: '50' } as object };
  const context = { host: { nowMs: () => server.nowMs }, memory: new CollectorMemory() };
  const send = async (commands) =>
    commands.map(([name]) => {
      server.commands.push(name);
      return { SCAN: { items: ['7', 'jobs'] }, LLEN: server.length }[name] ?? { text: 'OK' };
    });
  const after = (seconds: number) => {
    server.nowMs += seconds * 1_000;
    return listLengths(context, info, send);
  };
  const sent = () => server.commands.splice(0).filter((name) => name !== 'SELECT');
  return { server, after, sent };
}

test('a large Redis gets five steps of SCAN a minute, and a replica none', async () => {
  const { after, sent } = endlessRedis();
  for (let run = 0; run < 6; run++)
    expect(await after(10)).toEqual([{ name: 'jobs (db2)', length: 50 }]);
  expect(sent()).toEqual(['SCAN', 'SCAN', 'SCAN', 'SCAN', 'SCAN', 'LLEN']);
  const replica = endlessRedis('slave');
  expect([await replica.after(10), replica.sent()]).toEqual([undefined, []]);
});

test('a list that may not be read has no length, and is tried again after an hour', async () => {
  const { server, after, sent } = endlessRedis();
  await after(10);
  server.length = { refusal: 'NOPERM this user has no permissions' };
  expect(await after(60)).toEqual([{ name: 'jobs (db2)' }]);
  sent();
  await after(3_000);
  expect(sent()).toEqual([]);
  server.length = { text: '90' };
  expect(await after(600)).toEqual([{ name: 'jobs (db2)', length: 90 }]);
});
