import { expect, test } from 'vitest';
import { pageLink } from '@/app/_components/shell/page-link';
import { labAction } from '@/app/_components/shell/palette-actions';
import { arrange } from '@/app/_components/shell/palette-groups';

const items = [
  { group: 'Nodes', label: 'sig-node-out' },
  { group: 'Checks', label: 'linux.signout' },
  { group: 'Pages', label: 'Settings, about' },
  { group: 'Actions', label: 'Add a node' },
  { group: 'Actions', label: 'Sign out' },
] as const;
const arranged = (query: string) => arrange(items, query).map(({ label }) => label);

test('an empty query preserves the group order', () => {
  expect(arranged('')).toEqual(items.map(({ label }) => label));
});

test('the whole group with the best match comes first', () => {
  expect(arranged('sign out').slice(0, 2)).toEqual(['Add a node', 'Sign out']);
  expect(arranged('linux')[0]).toBe('linux.signout');
});

test('the Lab is offered for an expression but not for a plain name', () => {
  const hrefs: string[] = [];
  const offered = labAction('{{collector.a}} > 1', (href) => hrefs.push(href));
  offered[0]?.run();
  expect(hrefs).toEqual(['/lab?expression=%7B%7Bcollector.a%7D%7D%20%3E%201']);
  expect(labAction('web-1.example.org', () => undefined)).toEqual([]);
});

test('a shared link pins the current time range', () => {
  const nowMs = 1_700_000_000_000;
  const time = { kind: 'last', durationMs: 60_000 } as const;
  const link = pageLink('https://ops.example.org', '/nodes/a?range=1m&tab=x', time, nowMs);
  expect(link).toBe(`https://ops.example.org/nodes/a?tab=x&from=${nowMs - 60_000}&to=${nowMs}`);
  expect(pageLink('https://ops.example.org', '/nodes?', null, nowMs)).toBe(
    'https://ops.example.org/nodes',
  );
});
