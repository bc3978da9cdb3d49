import { afterEach, beforeEach, expect, test } from 'vitest';
import type { KvStore } from '@/agent/cluster/kv/kv-store';
import { KvRig } from './kv-rig';

let rig: KvRig;
let store: KvStore;
beforeEach(() => {
  rig = new KvRig();
  store = rig.join('one').store;
});
afterEach(() => rig[Symbol.dispose]());

test('a conditional write checks the version and reports the current entry', () => {
  const { version } = store.put('a', 'mine', { version: 'none' });
  expect(store.put('a', 'newer', { version }).version > version).toBe(true);
  expect(() => store.put('a', 'stale', { version })).toThrow(
    /^a has changed: it is "newer", version \S+ by one now; "stale" was not written\.$/,
  );
  expect(() => store.delete('a', { version })).toThrow('it was not deleted');
  expect(() => store.put('b', 'x', { version })).toThrow('b has changed: it has no value now;');
  expect(store.get('a')?.value).toBe('newer');
});

test('keys are listed by prefix, in order', () => {
  for (const key of ['web/b', 'db/a', 'web/a', 'web']) store.put(key, key);
  expect(store.list('web/').map(({ key }) => key)).toEqual(['web/a', 'web/b']);
  expect(store.list()).toHaveLength(4);
});

test.each(['', 'a b', 'ä', 'a\n', 'x'.repeat(256)])('%j is an invalid key', (key) => {
  expect(() => store.put(key, 'x')).toThrow(/Invalid key .*: expected 1 to 255 printable ASCII/);
});

test('value and store sizes are limited, and deletion frees space', () => {
  expect(() => store.put('a', 'ä'.repeat(32_769))).toThrow(
    'The value of a has 65538 bytes; the maximum is 65536.',
  );
  const value = 'x'.repeat(65_536);
  for (let number = 0; number < 126; number++) store.put(`k${number}`, value);
  expect(() => store.put('more', value)).toThrow('The key-value store of this zone is full (8 MiB');
  store.put('k0', 'less');
  store.delete('k1');
  store.put('more', value);
  expect(() => store.delete('never')).toThrow('Key never not found.');
});

test('an update can keep the expiry time', () => {
  const end = store.put('a', 'x', { ttlMs: 60_000 }).expiresMs;
  rig.clock.jumpWall(1_000);
  expect(store.put('a', 'y', { keepTtl: true }).expiresMs).toBe(end);
  expect(store.put('a', 'z').expiresMs).toBeNull();
  expect(store.put('a', 'z', { keepTtl: true }).expiresMs).toBeNull();
});
