import { expect, test } from 'vitest';
import collector from '@/packs/mongodb/collectors/mongodb';
import { replicaData, serverData } from '@/packs/mongodb/mongodb-data';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { judgeShipped } from '../shipped-check';

// Written from the documented format of replSetGetStatus.
test.each([
  [['SECONDARY', 'PRIMARY'], 5, 'replication-lag', 'ok'],
  [['SECONDARY', 'PRIMARY'], 60, 'replication-lag', 'warning'],
  [['SECONDARY', 'PRIMARY'], 600, 'replication-lag', 'critical'],
  [['SECONDARY', 'SECONDARY'], 0, 'replica-set', 'critical'],
  [['RECOVERING', 'PRIMARY'], 0, 'replica-set', 'critical'],
  [['ARBITER', 'PRIMARY'], 0, 'replica-set', 'ok'],
])('members %j, %i s behind: %s is %s', async ([own, other], lag, check, state) => {
  const mongodb = replicaData({
    members: [
      { name: 'a', stateStr: own, self: true, optimeDate: new Date(0) },
      { name: 'b', stateStr: other, optimeDate: new Date(lag * 1_000) },
    ],
  });
  expect(await judgeShipped(`mongodb.${check}`, { data: { mongodb } })).toMatchObject({ state });
});

test.each([
  [80, 'warning'],
  [95, 'critical'],
])('%i of 100 connections is %s', async (current, state) => {
  const mongodb = serverData(
    { version: '8', uptime: 1, opcounters: {}, connections: { current, available: 100 - current } },
    () => 0,
  );
  expect(await judgeShipped('mongodb.connections', { data: { mongodb } })).toMatchObject({ state });
});

test('a host without MongoDB is not eligible', async () => {
  expect(await collectWith(packParameters('mongodb'), collector, hostWith({}))).toMatchObject({
    kind: 'not-eligible',
  });
});
