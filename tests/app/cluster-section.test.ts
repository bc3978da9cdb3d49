import { expect, test } from 'vitest';
import {
  isWithin,
  OPERATOR_PLACES,
  OTHER_PLACES,
  PLACES,
  SECTIONS,
} from '@/app/_components/shell/sections';
import { findAll } from '@/common/base/fuzzy';

test.each([
  ['service', '/cluster/services'],
  ['role', '/cluster/services'],
  ['DNS', '/cluster/services'],
  ['DNS', '/cluster/zones'],
  ['zone', '/cluster/zones'],
  ['gossip', '/cluster/topology'],
  ['key', '/cluster/keys'],
  ['kv', '/cluster/keys'],
  ['lock', '/cluster/locks'],
  ['generator', '/cluster/files'],
  ['template', '/cluster/files'],
])('searching for "%s" finds %s among the first three pages', (query, href) => {
  const found = findAll([...PLACES, ...OTHER_PLACES, ...OPERATOR_PLACES], query).slice(0, 3);
  expect(found.map((place) => place.href)).toContain(href);
});

test.each([
  ['/cluster/services/shop.web', 'Services'],
  ['/cluster/zones', 'Topology and zones'],
  ['/cluster/keys', 'Keys'],
])('%s marks only %s in the sidebar', (path, label) => {
  expect(SECTIONS.filter((one) => isWithin(one, path)).map((one) => one.label)).toEqual([label]);
});

test('no two pages share a shortcut', () => {
  expect(new Set(PLACES.map(({ key }) => key)).size).toBe(PLACES.length);
});
