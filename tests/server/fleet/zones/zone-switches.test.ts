import { expect, test } from 'vitest';
import type { ModuleApplied, ModulesApplied } from '@/common/protocol/zone-config';
import { raftMoveEffect } from '@/server/fleet/zones/move-preview';
import { planRaft } from '@/server/fleet/zones/raft-creation';
import { switchStatus } from '@/server/fleet/zones/switch-status';
import type { ZoneAgent } from '@/server/fleet/zones/zone-agent-queries';
import type { StoredZone } from '@/server/fleet/zones/zone-store';

const RUNNING: ModuleApplied = { state: 'running', isHostSetting: false, error: '' };
const OFF: ModuleApplied = { ...RUNNING, state: 'off' };
const HOST_OFF: ModuleApplied = { ...OFF, isHostSetting: true };
const ZONE: StoredZone = {
  ...{ name: 'lan', note: '', parent: null, createdMs: 0, hasGossip: true, hasDns: false },
  ...{ hasRaft: true, isRaftCreated: false, raftFounders: [] },
};

function agent(
  id: string,
  applied: Partial<ModulesApplied> = {},
  more: Partial<ZoneAgent> = {},
): ZoneAgent {
  return {
    ...{ id, name: id, zone: 'lan', isLive: true, isTooOld: false, capabilities: null },
    applied: { zone: 'lan', gossip: RUNNING, dns: OFF, raft: RUNNING, raftZones: [], ...applied },
    ...more,
  };
}

const THREE = [agent('a'), agent('b'), agent('c')];

test('the three oldest nodes that run gossip and Raft found the cluster', () => {
  const agents = [
    agent('x', { raft: HOST_OFF }),
    agent('y', { gossip: OFF }),
    ...THREE,
    agent('d'),
  ];
  expect(planRaft(ZONE, agents)).toEqual({ state: 'creating', founders: ['a', 'b', 'c'] });
  expect(planRaft(ZONE, agents.slice(0, 4))).toEqual({ state: 'too-few-nodes', founders: [] });
});

test('founders are kept when an older node becomes eligible', () => {
  const { founders } = planRaft({ ...ZONE, raftFounders: ['a', 'b', 'c'] }, [agent('x'), ...THREE]);
  expect(founders).toEqual(['a', 'b', 'c']);
});

test.each([
  ['is offline', agent('x', {}, { isLive: false }), 'awaiting-nodes'],
  ['is too old to report its log', agent('x', {}, { isTooOld: true }), 'awaiting-nodes'],
  ['has not reported', agent('x', {}, { applied: null }), 'awaiting-nodes'],
  ['has not applied the switch', agent('x', { raft: OFF }), 'awaiting-nodes'],
  ['has a log with Raft disabled', agent('x', { raft: HOST_OFF, raftZones: ['lan'] }), 'created'],
  [
    'took the log to another zone',
    agent('x', { zone: 'dmz', raftZones: ['lan'] }, { zone: 'dmz' }),
    'lost',
  ],
])('no cluster is created while a node %s', (_title, other, state) => {
  expect(planRaft(ZONE, [...THREE, other])).toEqual({ state, founders: [] });
});

test('a zone that had a cluster never gets another', () => {
  expect(planRaft({ ...ZONE, isRaftCreated: true }, THREE)).toEqual({
    state: 'lost',
    founders: [],
  });
});

test('a switch lists the nodes that do not follow it, by reason', () => {
  const agents = [
    agent('follows', { dns: RUNNING }),
    agent('busy', { dns: { ...RUNNING, state: 'error', error: 'EADDRINUSE' } }),
    agent('old', {}, { isTooOld: true, applied: null }),
    agent('refuses', { dns: HOST_OFF }),
    agent('insists', { dns: { ...RUNNING, isHostSetting: true } }),
    agent('elsewhere', { dns: RUNNING, zone: 'dmz' }),
    agent('down', { dns: RUNNING }, { isLive: false }),
    agent('slow'),
  ];
  const reasons = (isOn: boolean): string[] =>
    switchStatus('dns', isOn, agents).exceptions.flatMap(({ reason, nodes }) =>
      nodes.map(({ name, error }) => `${name} ${reason} ${error}`.trim()),
    );
  expect(switchStatus('dns', true, agents).running).toBe(2);
  expect(reasons(true)).toEqual([
    'busy failed EADDRINUSE',
    'old too-old',
    'refuses host-off',
    'elsewhere other-zone',
    'down offline',
    'slow pending',
  ]);
  expect(reasons(false)).toEqual([
    'busy failed EADDRINUSE',
    'insists host-on',
    'elsewhere other-zone',
    'follows pending',
  ]);
});

const OLD = agent('a', {}, { isTooOld: true, applied: null });

const SPARE = [agent('d')];

test.each([
  ['a spare replaces it', { candidates: SPARE }, ['replaced', 3, 1]],
  ['the cluster shrinks without a spare', { candidates: THREE }, ['removed', 2, 0]],
  ['a spare saves the quorum', { down: 'b', candidates: SPARE }, ['replaced', 3, 0]],
  ['the quorum is lost without one', { down: 'b' }, ['stays', 3, -1]],
  ['an old agent does not resign', { node: OLD }, ['stays', 3, 0]],
  ['an old agent needs a quorum', { node: OLD, down: 'b', candidates: SPARE }, ['stays', 3, -1]],
])('moving a voter: %s', (_title, given, expected) => {
  const { node, down, candidates } = { node: agent('a'), down: '', candidates: [], ...given };
  const voters = THREE.map(({ id, name }) => ({
    ...{ id, name, lag: 0, roundTripMs: 1 },
    isResponsive: id !== down,
  }));
  const [outcome, votersAfter, failureToleranceAfter] = expected;
  expect(raftMoveEffect({ voters, leader: { id: 'c', name: 'c' } }, node, candidates)).toEqual({
    outcome,
    votersAfter,
    failureToleranceAfter,
  });
});
