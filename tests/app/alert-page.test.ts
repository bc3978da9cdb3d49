import { expect, test } from 'vitest';
import { lineOf } from '@/app/(dashboard)/_components/prepare-attention';
import {
  causesOf,
  changeText,
  differenceText,
} from '@/app/(dashboard)/alerts/[id]/_components/prepare-cause';
import {
  beyondTitle,
  eventText,
  reasonsOf,
} from '@/app/(dashboard)/alerts/[id]/_components/prepare-incident';

const event = (kind: string, atMs: number, more = {}) => ({
  id: `${atMs}`,
  kind,
  atMs,
  text: '',
  ...more,
});
const change = (part: string, atMs: number) => ({ part, key: 'k', from: 'a', to: 'b', atMs });

test('the likely cause is the latest change before the start, never a restart or a response', () => {
  const events = [
    event('configuration-pushed', 10, { revision: {} }),
    event('agent-started', 90),
    event('configuration-pushed', 110),
  ];
  const changes = [change('packages', 50), change('files', 50), change('parameters', 20)];
  const { likely, others } = causesOf(events, changes, { check: 'linux.cpu', startMs: 100 });
  expect(likely).toMatchObject([
    { is: 'host', changes: { length: 2 } },
    { is: 'event', atMs: 10 },
  ]);
  expect(others.map(({ atMs }) => atMs)).toEqual([110, 90]);
});

test.each([
  ['linux.memory', undefined, 'linux.memory_warning'],
  ['linux.disks', '/data', 'Edit linux.disks'],
  ['nginx.answers', undefined, '/etc/nginx/nginx.conf'],
  ['linux.failed-units', 'nginx.service', '/etc/nginx/nginx.conf'],
  ['linux.load', undefined, 'at'],
  ['monitors.disk', undefined, 'at'],
])('a change that names %s %s precedes newer ones', (check, item, first) => {
  const events = [event('configuration-pushed', 10, { text: 'Edit linux.disks' })];
  const changes = [
    { ...change('parameters', 20), key: 'linux.memory_warning' },
    { ...change('files', 30), key: '/etc/nginx/nginx.conf' },
    { ...change('packages', 40), key: 'at' },
  ];
  const [cause] = causesOf(events, changes, { check, item, startMs: 100 }).likely;
  expect(cause.event?.text ?? cause.changes[0].key).toBe(first);
});

test('a drifted rule that names the service precedes newer changes', () => {
  const drift = (rules: string, atMs: number) => ({ rules, rule: 'port', text: '', atMs });
  const { likely } = causesOf(
    [],
    [{ ...change('packages', 40), key: 'at' }],
    { check: 'shop.availability', startMs: 100 },
    [drift('baseline.kernel', 30), drift('shop.configuration', 20)],
  );
  expect(likely.map(({ atMs }) => atMs)).toEqual([20, 40, 30]);
});

test('hashes are not shown', () => {
  expect(changeText(change('files', 0))).toBe('modified');
  expect(changeText(change('packages', 0))).toBe('a → b');
  expect(differenceText('files', 'a', 'b')).toBe('content differs');
  expect(differenceText('packages', null, '1')).toBe('absent here, 1 on the peers');
});

test('the title is not repeated, but further output is shown', () => {
  const title = 'db-1: /data is 97 % full (linux.disks)';
  expect(beyondTitle('/data is 97 % full', title)).toBe('');
  expect(beyondTitle('/data is 97.5 % full (threshold 95 %)', title)).toBe('threshold 95 %');
  expect(beyondTitle('/data is 97 % full\nlargest: /data/log', title)).toBe('largest: /data/log');
  expect(beyondTitle('/data is 97 % full. It grows fast.', title)).toBe('It grows fast.');
  expect(beyondTitle('/data is read-only (errors)', title)).toBe('/data is read-only (errors)');
  const opened = { kind: 'opened', text: title.replace('97', '91.5') };
  expect(eventText(opened, title)).toBe('Alert opened');
  expect(eventText({ ...opened, text: 'db-1 is down' }, title)).toBe('db-1 is down');
});

test('an alert says why nobody was notified, also after it has closed', () => {
  const members = [
    { severity: 'critical', why: 'no route matches' },
    { severity: 'ok', why: 'OK' },
  ];
  const open = {
    closedMs: null,
    toldMs: null,
    standing: 'needs-you',
    held: '',
    members,
    events: [],
  };
  expect(reasonsOf(open)).toEqual(['no route matches']);
  expect(reasonsOf({ ...open, standing: 'held', held: 'silenced' })).toEqual(['silenced']);
  const events = [
    { kind: 'changed', text: 'not notified: silenced' },
    { kind: 'note', text: 'not notified: x' },
  ];
  expect(reasonsOf({ ...open, closedMs: 1, events })).toEqual(['silenced']);
});

test('a problem on one node links to its alert, and one on several to its check', () => {
  const item = {
    kind: 'check-warning',
    title: 'full',
    check: 'linux.disks',
    nodeName: 'db-1',
    path: '/checks/x',
    alert: { id: '7' },
  };
  expect(lineOf({ ...item, nodes: 1 })).toMatchObject({ title: 'db-1: full', href: '/alerts/7' });
  expect(lineOf({ ...item, nodes: 3 })).toMatchObject({
    title: 'db-1 and 2 other nodes: full',
    href: '/checks/x',
  });
});
