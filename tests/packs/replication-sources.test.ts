import { describe, expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { replicationSources } from '@/agent/collectors/service/replication-sources';
import { mysqlData, sourcesOf } from '@/packs/mysql/mysql-data';
import { sourcesOf as redisSources } from '@/packs/redis/info-data';
import { parseInfo } from '@/packs/redis/protocol/info';
import { RunningChecks } from '../agent/monitoring/checks/running-checks';
import { shippedPack } from '../support/pack-parameters';

const channel = (name: string, running = 'Yes') => ({
  Connection_name: name,
  Master_Host: 'db-1',
  Master_Port: 3306,
  Slave_IO_Running: 'Yes',
  Slave_SQL_Running: running,
  Seconds_Behind_Master: 0,
});

function mariadb() {
  const agent = new RunningChecks(shippedPack('mysql'));
  const memory = new CollectorMemory();
  const see = (replicas: Record<string, unknown>[], values = {}, times = 10) => {
    const all = new Map(Object.entries({ read_only: 'ON', slaves_connected: '0', ...values }));
    const readings = { replicas, status: all, variables: all };
    agent.data.mysql = {
      available: 1,
      ...mysqlData(readings, () => undefined),
      replication_sources: replicationSources(memory, 'mysql', sourcesOf(readings)),
    };
    return agent.collect(times);
  };
  return { agent, see };
}

describe('MariaDB', () => {
  test('discarding a failed channel keeps its alert open until replication resumes', async () => {
    const { agent, see } = mariadb();
    await see([channel('')]);
    await see([channel('', 'No')]);
    expect(await see([])).toEqual([
      expect.stringMatching(/^replication-sources warning: .*default from db-1:3306.*Forget$/),
    ]);
    agent.restart();
    agent.data.mysql = { available: 0, problem: 'connection refused' };
    await agent.collect(5);
    await see([], {}, 100);
    expect(agent.states('replication')).toEqual({ default: 'critical' });
    await see([channel('')]);
    expect(agent.states('replication')).toEqual({ default: 'ok' });
    expect(agent.states('replication-sources')).toEqual({ default: 'ok' });
  });

  test('one Forget closes both problems', async () => {
    const { agent, see } = mariadb();
    await see([channel('', 'No')]);
    await see([]);
    expect(agent.runner.forget('default')).toHaveLength(2);
    await see([]);
    expect([agent.states('replication'), agent.states('replication-sources')]).toEqual([{}, {}]);
  });

  test.each([
    ['a promotion that switches read_only off', [], { read_only: 'OFF' }],
    ['a promotion that gains a replica', [], { slaves_connected: '1' }],
    ['a replacement', [channel('new')], {}],
  ])('%s is quiet', async (_, replicas, values) => {
    const { see } = mariadb();
    await see([channel('')]);
    expect([...(await see([], {}, 2)), ...(await see(replicas, values))]).toEqual([]);
  });

  test('a node that restarts without Galera warns', async () => {
    const { see } = mariadb();
    await see([], { wsrep_cluster_size: '3', wsrep_ready: 'ON' });
    expect(await see([])).toEqual([expect.stringMatching(/warning: .*its Galera cluster/)]);
  });

  test('the checks do not apply to a server that has never replicated', async () => {
    const { agent, see } = mariadb();
    await see([]);
    for (const check of ['replication', 'replication-sources'])
      expect(agent.runner.report(check).applies).toBe(false);
  });
});

test.each([
  ['an established replica', 22, 0, [expect.stringMatching(/no longer a replica of a:6379/)]],
  ['a switchover', 22, 1, []],
  ['a migration', 10, 0, []],
])('Redis after REPLICAOF NO ONE: %s', async (_, runs, replicas, expected) => {
  const agent = new RunningChecks(shippedPack('redis'));
  const info = parseInfo('master_host:a\nmaster_port:6379\nmaster_link_status:up');
  agent.data.redis = { connected_slaves: 0, replication_sources: redisSources(info) };
  await agent.collect(runs);
  agent.data.redis = { connected_slaves: replicas, replication_sources: [] };
  expect(await agent.collect(10)).toEqual(expected);
});

test('a MongoDB member that restarts as a standalone server warns', async () => {
  const agent = new RunningChecks(shippedPack('mongodb'));
  const source = { name: 'replica set', text: 'replica set shop', is_running: true };
  agent.data.mongodb = { replication_sources: [source] };
  await agent.collect(2);
  agent.data.mongodb = { replication_sources: [] };
  expect(await agent.collect(10)).toEqual([
    expect.stringMatching(/warning: MongoDB is no longer a member of replica set shop/),
  ]);
});
