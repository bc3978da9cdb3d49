import { describe, expect, test } from 'vitest';
import {
  failedProbes,
  verdictOf,
} from '@/app/(dashboard)/nodes/[nodeId]/agent/_components/cluster/prepare-evidence';
import type { SuspicionReport } from '@/common/fleet/member';
import type { MembershipEvidence, Witness } from '@/common/fleet/membership-view';
import { suspicionText } from '@/common/fleet/suspicion-text';

function report(
  reporter: string,
  atMs: number,
  more: Partial<SuspicionReport> = {},
): SuspicionReport {
  return {
    ...{
      subject: 'db',
      incarnation: 1,
      accuser: reporter,
      atMs,
      failure: 'no-answer',
      helpers: [],
    },
    ...more,
  };
}

function witness(
  name: string,
  suspicions: readonly SuspicionReport[],
  more: Partial<Witness> = {},
) {
  return {
    ...{ nodeId: name, name, state: 'dead', sinceMs: 9, toldMs: 10, reports: true },
    accusations: [...suspicions],
    ...more,
  } satisfies Witness;
}

function evidenceOf(heldBy: readonly Witness[]): MembershipEvidence {
  return {
    ...{ nodeId: 'db', own: null, heldBy, heldByCount: heldBy.length },
    ...{ reachedBy: [], reachedByCount: 0, names: { w1: 'web-1', w2: 'web-2' } },
  };
}

const first = report('w1', 1, { helpers: ['w3'] });
const second = report('w2', 2, { failure: 'refused' });
const hearsay = report('w3', 0, { failure: 'told' });

describe('evidence that a node is down', () => {
  test('deduplicates probes across reporters, earliest first', () => {
    const heldBy = [witness('a', [second, first]), witness('b', [hearsay, first])];
    expect(failedProbes(heldBy)).toEqual([first, second]);
  });

  test.each<[string, readonly Witness[]]>([
    [
      '2 peers consider it dead. The first failed probe was from web-1.',
      [witness('a', [first]), witness('b', [second]), witness('c', [], { state: 'suspect' })],
    ],
    ['1 peer suspects it and is waiting for a response.', [witness('a', [], { state: 'suspect' })]],
    ['1 peer was notified that it left.', [witness('a', [], { state: 'left' })]],
    ['No reporting peer suspects this node.', [witness('a', [first], { reports: false })]],
    ['No peer suspects this node.', []],
  ])('is summarised in a sentence: %s', (words, heldBy) => {
    expect(verdictOf(evidenceOf(heldBy)).words).toBe(words);
  });
});

describe('probe summary', () => {
  const nameOf = (id: string) => `n-${id}`;

  test('names indirect probers, excluding those that also probed directly', () => {
    const reported = [report('a', 1, { helpers: ['b', 'c'] }), report('b', 2)];
    expect(suspicionText(reported, nameOf)).toBe(
      'n-a and n-b could not reach it, and indirect probes via n-c failed',
    );
  });

  test('lists as many names as fit', () => {
    const of = (count: number) =>
      Array.from({ length: count }, (_, index) => report(`${index}`, index));
    expect(suspicionText(of(3), nameOf, 2)).toBe('n-0, n-1 and n-2 could not reach it');
    expect(suspicionText(of(4), nameOf, 2)).toBe('n-0, n-1 and 2 more could not reach it');
  });
});
