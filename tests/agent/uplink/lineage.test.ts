import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isEndorsed, memberIdOf, newestKeyOf } from '@/agent/cluster/gossip/key-lineage';
import { adoptNextKey, makeNextKey, openIdentity, openLineage } from '@/agent/cluster/identity';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-lineage-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function changeKey() {
  makeNextKey(directory);
  adoptNextKey(directory, openIdentity(directory));
}

/** The node's lineage on disk, which must link its ID to its key. */
function lineage() {
  const identity = openIdentity(directory);
  const found = openLineage(directory, identity);
  expect(memberIdOf(found)).toBe(identity.nodeId);
  expect(Buffer.from(newestKeyOf(found))).toEqual(Buffer.from(identity.publicKey));
  expect(isEndorsed(found)).toBe(true);
  return found;
}

const forget = () => rmSync(join(directory, 'identity/lineage.json'));

test('links the first key to the current one after any number of rotations', () => {
  expect(lineage().successions).toHaveLength(0);
  for (let changes = 1; changes <= 4; changes++) {
    changeKey();
    expect(lineage().successions).toHaveLength(changes);
  }
});

test("a crash between endorsement and rotation keeps the current key's lineage", () => {
  changeKey();
  makeNextKey(directory);
  const before = join(directory, 'before');
  cpSync(join(directory, 'identity'), before, { recursive: true });
  adoptNextKey(directory, openIdentity(directory));
  for (const file of ['agent.key', 'agent.key.previous', 'agent.key.next']) {
    cpSync(join(before, file), join(directory, 'identity', file));
  }
  expect(lineage().successions).toHaveLength(1);
  adoptNextKey(directory, openIdentity(directory));
  expect(lineage().successions).toHaveLength(2);
});

test('a lineage is rebuilt for a node that rotated once before lineages were stored', () => {
  changeKey();
  forget();
  expect(lineage().successions).toHaveLength(1);
  changeKey();
  expect(lineage().successions).toHaveLength(2);
});

test('an unrecoverable lineage is reported with advice', () => {
  changeKey();
  changeKey();
  forget();
  expect(() => lineage()).toThrow(/lineage\.json does not link this node's first key .* rekey/);
  changeKey();
  expect(() => lineage()).toThrow(/does not link/);
});

test('a corrupt file is treated as missing', () => {
  lineage();
  writeFileSync(join(directory, 'identity/lineage.json'), '{"firstKey":"x"');
  expect(lineage().successions).toHaveLength(0);
});
