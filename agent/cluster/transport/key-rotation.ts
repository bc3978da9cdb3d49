import { AppError } from '@/common/base/errors';
import type { KeyEntry } from './keyring';
import { zoneKeyOf } from './zone-key';

/**
 * A zone key is rotated online in three steps. Each must finish on all nodes before the next
 * begins, or nodes lose contact. Entries are in order of creation.
 */

/**
 * Step 1: accept traffic encrypted with the next key.
 * @throws {AppError} CONFLICT
 */
export function acceptKey(entries: readonly KeyEntry[], next: KeyEntry): readonly KeyEntry[] {
  const { id } = zoneKeyOf(next.zone, next.bytes);
  const known = entries.find(({ zone, bytes }) => zoneKeyOf(zone, bytes).id === id);
  if (known === undefined) return [...entries, { ...next, state: 'accept' }];
  throw new AppError('CONFLICT', `This node already has that key (state: ${known.state}).`);
}

/**
 * Step 2: encrypt with the next key and still accept the old one.
 * @throws {AppError} CONFLICT
 */
export function useNextKey(entries: readonly KeyEntry[]): readonly KeyEntry[] {
  const next = entries.findLast(({ state }) => state !== 'retired');
  if (next?.state !== 'accept') {
    throw new AppError(
      'CONFLICT',
      'No new key found. Run "opsbro zone key accept" on every node first.',
    );
  }
  return entries.map((entry) => {
    if (entry === next) return { ...entry, state: 'use' };
    return entry.state === 'use' ? { ...entry, state: 'accept' } : entry;
  });
}

/**
 * Step 3: stop accepting the old keys.
 * @throws {AppError} CONFLICT
 */
export function retireFormerKeys(entries: readonly KeyEntry[]): readonly KeyEntry[] {
  const used = entries.findIndex(({ state }) => state === 'use');
  const isFormer = ({ state }: KeyEntry, place: number) => state === 'accept' && place < used;
  if (!entries.some(isFormer)) {
    throw new AppError(
      'CONFLICT',
      'No previous key found. Run "opsbro zone key use" on every node first.',
    );
  }
  return entries.map((entry, place) =>
    isFormer(entry, place) ? { ...entry, state: 'retired' } : entry,
  );
}
