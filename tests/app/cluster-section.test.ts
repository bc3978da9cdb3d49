import { expect, test } from 'vitest';
import { OTHER_PLACES, PLACES, SECTIONS, sectionOf } from '@/app/_components/shell/sections';
import { findAll } from '@/common/base/fuzzy';

test.each([
  ['service', '/cluster/services'],
  ['role', '/cluster/services'],
  ['DNS', '/cluster/services'],
  ['DNS', '/cluster'],
  ['zone', '/cluster'],
  ['gossip', '/cluster'],
  ['key', '/cluster?part=keys'],
  ['kv', '/cluster?part=keys'],
  ['lock', '/cluster?part=locks'],
  ['generator', '/cluster?part=files'],
  ['template', '/cluster?part=files'],
])('searching for "%s" finds %s among the first three pages', (query, href) => {
  const found = findAll([...PLACES, ...OTHER_PLACES], query).slice(0, 3);
  expect(found.map((place) => place.href)).toContain(href);
});

test.each([
  ['/cluster/services/shop.web', 'Services'],
  ['/cluster', 'Cluster'],
  ['/monitors/shop', 'Checks'],
  ['/exec', 'Nodes'],
])('%s marks %s in the sidebar', (path, label) => {
  expect(sectionOf(path)?.label).toBe(label);
});

test('no two pages share a shortcut', () => {
  expect(new Set(PLACES.map(({ key }) => key)).size).toBe(PLACES.length);
});

test('the sidebar has at most 12 entries', () => {
  expect(SECTIONS.length).toBeLessThanOrEqual(12);
});
