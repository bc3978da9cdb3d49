import { expect, test } from 'vitest';
import {
  type DuplicateIdentity,
  newDuplicate,
  withDuplicate,
} from '@/server/fleet/nodes/duplicate-identities';

const machine = { address: '10.0.0.1', hostname: 'box', bootId: 'boot' };
const ticket = (at: number) => new Uint8Array([at]);

test('a clone that floods tickets does not evict earlier duplicates', () => {
  const holder = newDuplicate({ ...machine, machineId: 'holder' }, [ticket(1)], 0);
  let duplicates: readonly DuplicateIdentity[] = [holder];
  const show = (machineId: string, at: number) => {
    duplicates = withDuplicate(duplicates, { ...machine, machineId, ticket: ticket(at) }, at);
  };
  show('original', 2);
  for (let at = 3; at < 60; at++) show('flood', at);
  expect(duplicates).toHaveLength(16);
  expect(duplicates.slice(0, 2).map(({ machineId }) => machineId)).toEqual(['holder', 'original']);
  // The newest is kept, or it could never be chosen.
  expect(duplicates.at(-1)).toMatchObject({ machineId: 'flood', lastSeenMs: 59 });
  show('original', 2);
  expect(duplicates).toHaveLength(16);
});
