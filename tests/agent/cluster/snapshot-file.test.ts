import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { broadcastBytes } from '@/agent/cluster/gossip/codec/broadcast-codec';
import type { RememberedMember, Snapshot } from '@/agent/cluster/gossip/gossip-deps';
import { SnapshotFile } from '@/agent/cluster/snapshot-file';
import { seededRandom } from '@/common/base/random';
import type { MemberChange } from '@/common/fleet/member';
import { GossipSamples } from '../../support/gossip-samples';
import { memberIdOf } from '../../support/member-view';
import { QuietLog } from '../../support/quiet-log';

let directory: string;
let path: string;
let log: QuietLog;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-snapshot-'));
  path = join(directory, 'members.json');
  log = new QuietLog();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const samples = new GossipSamples(seededRandom(7));
const open = (zone = 'default') => new SnapshotFile({ path, log, zone });

function remembered(state: RememberedMember['state']): RememberedMember {
  const metadata = samples.card();
  const lineage = { firstKey: samples.bytes(32), successions: [] };
  const news = { kind: 'alive' as const, metadata, lineage, signature: samples.bytes(64) };
  const { id, incarnation } = metadata;
  const by = 'itself' as const;
  const left = { kind: 'left' as const, id, incarnation, by, signature: samples.bytes(64) };
  return {
    broadcast: news,
    state,
    sinceMs: 1_700_000_000_000,
    left: state === 'left' ? left : null,
  };
}

const change: MemberChange = {
  atMs: 1_700_000_000_000,
  id: memberIdOf(1),
  name: 'web-1',
  zone: 'default',
  change: 'died',
  detail: 'suspect → dead',
  incarnation: 3,
  accusations: [],
};
const snapshot: Snapshot = {
  incarnation: 41,
  members: [remembered('alive'), remembered('dead'), remembered('left')],
  history: [change],
};

async function saved(kept: Snapshot): Promise<void> {
  const file = open();
  file.save(kept);
  await file.close();
}

test('a snapshot is restored with signatures and is owner-only', async () => {
  await saved(snapshot);
  const read = open().load();
  expect(read).toEqual(snapshot);
  expect(read?.members.map(({ broadcast }) => broadcastBytes(broadcast))).toEqual(
    snapshot.members.map(({ broadcast }) => broadcastBytes(broadcast)),
  );
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readdirSync(directory)).toEqual(['members.json']);
});

test('the last of consecutive saves wins', async () => {
  const file = open();
  for (let incarnation = 1; incarnation <= 50; incarnation++)
    file.save({ ...snapshot, incarnation });
  await file.close();
  expect(open().load()?.incarnation).toBe(50);
});

test('a first start has no snapshot and logs nothing', () => {
  expect(open().load()).toBeUndefined();
  expect(log.lines).toEqual([]);
});

test('a zone change discards members but keeps the incarnation and history', async () => {
  await saved(snapshot);
  expect(open('paris').load()).toEqual({ incarnation: 41, members: [], history: [change] });
});

test.each(['', '{', '[]', '{"version":2}', '\0\0\0'])(
  'a file containing %j is reported and ignored',
  (text) => {
    writeFileSync(path, text);
    expect(open().load()).toBeUndefined();
    expect(JSON.stringify(log.lines)).toContain('invalid stored member');
  },
);

test('a corrupt member is reported and skipped; others are kept', async () => {
  await saved(snapshot);
  const stored = JSON.parse(readFileSync(path, 'utf8'));
  stored.members[1].news = `${stored.members[1].news.slice(0, 40)}AAAA`;
  stored.members.push({ state: 'alive' }, null, 5);
  writeFileSync(path, JSON.stringify(stored));
  expect(open().load()?.members).toEqual([snapshot.members[0], snapshot.members[2]]);
  expect(JSON.stringify(log.lines)).toContain('invalid stored members');
});

test('a write failure only logs a warning', async () => {
  rmSync(directory, { recursive: true });
  await saved(snapshot);
  expect(JSON.stringify(log.lines)).toContain('failed to save the member list');
});

test.each([0, 32, 33, 1_000])('a history of %i changes round-trips', async (length) => {
  const history = Array.from({ length }, (_, incarnation) => ({ ...change, incarnation }));
  await saved({ ...snapshot, history });
  expect(open().load()?.history).toEqual(history);
});
