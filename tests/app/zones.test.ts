import { expect, test } from 'vitest';
import { zonesWithGossip } from '@/app/(dashboard)/cluster/_components/enabled-parts';
import {
  exceptionText,
  moduleText,
} from '@/app/(dashboard)/cluster/_components/zones/prepare-switches';
import {
  gossipText,
  linesOf,
  parentsFor,
  zoneNameError,
} from '@/app/(dashboard)/cluster/_components/zones/prepare-zones';
import { zoneName } from '@/common/fleet/member';
import { moveLines } from '@/common/fleet/move-lines';
import type { ZoneKeyChange, ZoneRow } from '@/common/fleet/zone';

const UNUSED = { running: 0, exceptions: [] };

function zone(name: string, change: Partial<ZoneRow> = {}): ZoneRow {
  return {
    name,
    note: '',
    parent: null,
    hasGossip: true,
    hasDns: false,
    hasRaft: false,
    switches: { gossip: UNUSED, dns: UNUSED, raft: UNUSED },
    raftCluster: 'off',
    nodes: 3,
    createdMs: 0,
    keys: [],
    change: null,
    fault: '',
    ...change,
  };
}

const STACK = [
  zone('cabinet', { parent: 'lyon' }),
  zone('default'),
  zone('internet'),
  zone('lyon', { parent: 'internet' }),
  zone('paris', { parent: 'internet' }),
];

test('each zone is listed below its parent regardless of input order', () => {
  const shown = linesOf(STACK).map((line) => `${' '.repeat(line.depth)}${line.zone.name}`);
  expect(shown).toEqual(['default', 'internet', ' lyon', '  cabinet', ' paris']);
});

test('a zone is not offered itself or a descendant as its parent', () => {
  expect(parentsFor(STACK, 'lyon')).toEqual(['default', 'internet', 'paris']);
  expect(parentsFor(STACK, 'a-new-one')).toHaveLength(STACK.length);
});

test('key rotation shows its progress and pending nodes', () => {
  const node = (name: string) => ({ id: name, name });
  const change: ZoneKeyChange = {
    step: 'install',
    sinceMs: 0,
    confirmed: 7,
    awaited: 3,
    awaitedNodes: [node('db-1'), node('web-2')],
  };
  expect(gossipText(zone('lyon', { change }))).toEqual({
    kind: 'pending',
    word: 'Distributing new key',
    note: '7 of 10 nodes confirmed; waiting for: db-1, web-2, 1 more',
  });
  expect(gossipText(zone('lyon', { hasGossip: false }))).toMatchObject({ word: 'Off' });
  expect(gossipText(zone('lyon', { fault: 'gone' }))).toMatchObject({
    kind: 'critical',
    note: 'gone',
  });
});

test('the dialog and the server accept the same zone names', () => {
  for (const name of ['lyon', 'a:b', '-x', 'Ü', '', 'x'.repeat(64), 'x'.repeat(65)]) {
    expect(zoneNameError(name) === undefined).toBe(zoneName.safeParse(name).success);
  }
});

test('a switch is not shown as on while it cannot work', () => {
  const wordOf = (change: Partial<ZoneRow>): string =>
    moduleText(zone('lyon', { hasRaft: true, ...change }), 'raft').word;
  expect(wordOf({ raftCluster: 'created' })).toBe('On');
  expect(wordOf({ raftCluster: 'created', hasGossip: false })).toBe('Needs gossip');
  expect(wordOf({ raftCluster: 'too-few-nodes' })).toBe('Needs 3 nodes');
  expect(wordOf({ raftCluster: 'lost' })).toBe('Cluster lost');
});

test('nodes that fail to start a module are named with their error', () => {
  const nodes = ['web-1', 'web-2'].map((name) => ({ id: name, name, error: 'port in use' }));
  expect(exceptionText({ reason: 'failed', count: 5, nodes })).toBe(
    'Failed: web-1, web-2 (port in use) and 3 more',
  );
});

test('the gossip parts appear for a zone with peers or with its switch on', () => {
  const zones = ['default', 'own-keys', 'empty'].map((name) => ({ name, hasGossip: false }));
  const nodes = [
    { zone: '', members: 1, gone: 0 },
    { zone: 'own-keys', members: 2, gone: 0 },
    { zone: 'lyon', members: 1, gone: 0 },
  ];
  expect(zonesWithGossip([...zones, zone('lyon')], nodes)).toEqual(['own-keys', 'lyon']);
});

test('the preview of a move lists a lost quorum and a last member first', () => {
  const lines = moveLines({
    ...{ from: 'lyon', to: 'paris', targetHasGossip: false, isLive: true },
    raft: { outcome: 'stays', votersAfter: 3, failureToleranceAfter: -1 },
    services: [
      { id: 'web.shop', isPassing: true, otherPassing: 2 },
      { id: 'db.main', isPassing: true, otherPassing: 0 },
    ],
  });
  expect(lines).toEqual([
    { kind: 'critical', text: expect.stringContaining('lyon will have no quorum') },
    { kind: 'critical', text: 'Service db.main loses its last healthy member in the zone lyon.' },
    { kind: 'warning', text: expect.stringContaining('Gossip is off in paris') },
    { kind: 'ok', text: 'Service web.shop keeps 2 healthy members in the zone lyon.' },
  ]);
});
