import { expect, test } from 'vitest';
import { acceptKey, retireFormerKeys, useNextKey } from '@/agent/cluster/transport/key-rotation';
import type { KeyEntry } from '@/agent/cluster/transport/keyring';

const key = (fill: number): KeyEntry => {
  return { zone: 'paris', bytes: new Uint8Array(32).fill(fill), state: 'use' };
};
const states = (entries: readonly KeyEntry[]) => {
  return entries.map(({ bytes, state }) => `${bytes[0]} ${state}`).join(', ');
};

test('key rotation has three steps, none repeated or early', () => {
  const first = [key(1)];
  expect(() => useNextKey(first)).toThrow('No new key found');
  expect(() => retireFormerKeys(first)).toThrow('No previous key found');
  expect(() => acceptKey(first, key(1))).toThrow('(state: use)');

  const accepted = acceptKey(first, key(2));
  expect(states(accepted)).toBe('1 use, 2 accept');
  expect(() => retireFormerKeys(accepted)).toThrow('No previous key found');

  const used = useNextKey(accepted);
  expect(states(used)).toBe('1 accept, 2 use');
  expect(() => useNextKey(used)).toThrow('No new key found');

  const retired = retireFormerKeys(used);
  expect(states(retired)).toBe('1 retired, 2 use');
  expect(() => acceptKey(retired, key(1))).toThrow('(state: retired)');
  expect(states(useNextKey(acceptKey(retired, key(3))))).toBe('1 retired, 2 accept, 3 use');
});
