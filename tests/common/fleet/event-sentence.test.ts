import { expect, test } from 'vitest';
import { eventLine } from '@/common/fleet/event-author';
import { eventSentence } from '@/common/fleet/event-sentence';
import { TIMELINE_KINDS, type TimelineKind } from '@/common/fleet/timeline';

const sentence = (kind: TimelineKind, text: string, nodeName: string | null = 'web-1') =>
  eventSentence({ kind, text, nodeName, summary: '', detail: '' });

test.each([
  ['collector log_alerts went from not-eligible to ok', 'log_alerts started collecting on web-1.'],
  ['collector redis went from error to ok', 'redis recovered on web-1.'],
  ['collector redis went from ok to error: timed out', 'redis failed on web-1: timed out.'],
  ['collector redis went from ok to missing-configuration', 'redis needs set-up on web-1.'],
  ['collector redis went from ok to not-eligible', 'redis no longer applies on web-1.'],
])('"%s" names no internal state', (text, expected) => {
  expect(sentence('collector-state', text)).toBe(`The collector ${expected}`);
});

test.each<[TimelineKind, string, string | null, string]>([
  [
    'agent-started',
    'agent 0.4.0 started after a crash: OOM',
    '$&',
    'Agent 0.4.0 started on $& after a crash: OOM.',
  ],
  ['agent-stopped', 'agent stopped: SIGTERM', 'db', 'The agent stopped on db: SIGTERM.'],
  [
    'incident-opened',
    'alert 4 began: db: /data is full',
    'db',
    'Alert 4 opened: db: /data is full.',
  ],
  [
    'member-died',
    'died: lb could not reach it',
    'db',
    'db failed in the cluster: lb could not reach it.',
  ],
  ['node-edited', 'groups are now web', 'db', 'Edited db: groups are now web.'],
  ['user-signed-in', 'ada signed in', null, 'ada signed in.'],
  ['configuration-pushed', 'Release (revision 4)', null, 'Saved revision 4: Release.'],
  [
    'configuration-pushed',
    'revision 4 of the packs for global advanced to wave 1 of 2: 1 of its nodes',
    null,
    'Revision 4 reached wave 1 of 2.',
  ],
])('a stored %s event becomes a sentence', (kind, text, node, expected) => {
  expect(sentence(kind, text, node)).toBe(expected);
});

test('an unexpected text or kind is still shown', () => {
  const kinds = [...TIMELINE_KINDS, 'constructor' as TimelineKind];
  for (const kind of kinds.filter((one) => one !== 'desired-state-applied'))
    expect(sentence(kind, '1 odd\ntext'), kind).toContain('1 odd\ntext');
});

test('a line names the author once', () => {
  expect(eventLine({ actor: 'Ada', sentence: 'Edited db.' })).toBe('Edited db (by Ada).');
  expect(eventLine({ actor: 'Ada', sentence: 'Ada signed in.' })).toBe('Ada signed in.');
});
