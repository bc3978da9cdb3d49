import { describe, expect, test } from 'vitest';
import { memberDetails } from '@/agent/cli/format/member-details';
import { memberTable } from '@/agent/cli/format/member-table';
import { evidenceText, memberCountsText, namesOf } from '@/agent/cli/format/member-text';
import { renderTable } from '@/agent/cli/format/table';
import { textWidth } from '@/agent/cli/format/text-width';
import type { Output } from '@/agent/cli/output';
import type { MemberView } from '@/common/fleet/member';
import { memberIdOf, viewOf } from '../../../support/member-view';

const NOW_MS = Date.UTC(2026, 0, 1, 12);

function output(width: number): Output {
  const unused = () => undefined;
  return {
    colors: false,
    width,
    isTerminal: Number.isFinite(width),
    line: unused,
    write: unused,
    json: unused,
    table: async () => undefined,
    progress: unused,
    error: unused,
    paint: (_paint, text) => text,
  };
}

function shown(members: readonly MemberView[], width = Number.POSITIVE_INFINITY): string {
  const out = output(width);
  return renderTable(
    memberTable(members, members, { out, nowMs: NOW_MS, selfId: memberIdOf(1) }),
    out,
  );
}

const suspected = viewOf(3, {
  state: 'dead',
  sinceMs: NOW_MS - 120_000,
  accusations: [1, 2].map((reporter) => ({
    subject: memberIdOf(3),
    incarnation: 3,
    accuser: memberIdOf(reporter),
    atMs: NOW_MS - 130_000,
    failure: 'no-answer' as const,
    helpers: [memberIdOf(4)],
  })),
});
const zone = [
  viewOf(2),
  viewOf(10),
  suspected,
  viewOf(1),
  viewOf(4, { metadata: { name: 'db-1' } }),
];

describe('the table of members', () => {
  test('sorts unhealthy members first, then in natural name order, and marks the local one', () => {
    const names = shown(zone)
      .split('\n')
      .slice(1, -1)
      .map((line) => line.split(/ {2,}/)[0]);
    expect(names).toEqual(['web-3', 'db-1', 'web-1 (here)', 'web-2', 'web-10']);
  });

  test('shows why a member is considered dead, and by whom', () => {
    expect(shown(zone)).toContain('web-1, web-2 could not reach it, probed via db-1');
    expect(shown(zone)).toMatch(/web-3 +▲ dead +2 min /);
  });

  test('omits empty columns', () => {
    const [head = ''] = shown([viewOf(1), viewOf(2)]).split('\n');
    expect(head).not.toMatch(/zone|relay|evidence/);
    const [other = ''] = shown([
      viewOf(1),
      viewOf(2, { metadata: { zone: 'paris', isRelay: true } }),
    ]).split('\n');
    expect(other).toMatch(/^zone .*relay/);
  });

  test.each([40, 60, 80, 120, 200])(
    'fits into %i columns with names, states and evidence',
    (width) => {
      const lines = shown(zone, width).trimEnd().split('\n');
      for (const line of lines) expect(textWidth(line)).toBeLessThanOrEqual(width);
      expect(lines[0]).toMatch(/name +state.*evidence/);
    },
  );

  test('prints 400 members as 400 lines under one header', () => {
    const many = Array.from({ length: 400 }, (_, index) => viewOf(index + 1));
    expect(shown(many, 100).trimEnd().split('\n')).toHaveLength(401);
  });

  test('member names cannot move the cursor or add rows', () => {
    const text = shown([viewOf(1), viewOf(2, { metadata: { name: 'a\u001b[2Jb\nc' } })]);
    expect(text).not.toContain('\u001b');
    expect(text.trimEnd().split('\n')).toHaveLength(3);
  });
});

test('evidence names a few members, counts the rest and distinguishes refusal from timeout', () => {
  const nameOf = namesOf(zone);
  const by = (count: number, failure: 'no-answer' | 'refused' = 'no-answer') =>
    Array.from({ length: count }, (_, index) => ({
      subject: memberIdOf(3),
      incarnation: 3,
      atMs: NOW_MS,
      accuser: memberIdOf(20 + index),
      failure,
      helpers: [],
    }));
  expect(evidenceText({ accusations: [] }, nameOf)).toBe('');
  expect(evidenceText({ accusations: by(5) }, nameOf)).toMatch(/ and 2 others could not reach it$/);
  expect(evidenceText({ accusations: by(1, 'refused') }, nameOf)).toMatch(
    /got connection refused$/,
  );
});

test('details list all fields and one suspicion per line', () => {
  const lines = memberDetails([suspected], zone, {
    out: output(80),
    nowMs: NOW_MS,
    selfId: memberIdOf(1),
  });
  expect(lines[0]).toBe('web-3  ▲ dead');
  expect(lines.join('\n')).toContain(memberIdOf(3));
  expect(lines.filter((line) => line.startsWith('  suspected'))).toEqual([
    '  suspected   2026-01-01 11:57:50  web-1: no response, probed via db-1',
    '  suspected   2026-01-01 11:57:50  web-2: no response, probed via db-1',
  ]);
});

test('counts omit states without members', () => {
  const counts = { alive: 3, suspect: 0, dead: 1, left: 0 };
  expect(memberCountsText(counts, output(80))).toBe('▲ 1 dead  ● 3 alive');
});
