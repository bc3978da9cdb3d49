import { createHash } from 'node:crypto';
import { z } from 'zod';
import { grouped } from '@/common/base/grouped';
import type { Grant } from './grant';

/**
 * By the digest of a grant: the name of the change that added it, which is empty for a grant that
 * existed at first. `goneMs` is when such a grant disappeared.
 */
export const grantLedger = z.record(
  z.string(),
  z.object({ change: z.string(), goneMs: z.number().optional() }),
);

export type GrantLedger = z.output<typeof grantLedger>;

/** Grants that appeared together. */
export type GrantChange = { readonly name: string; readonly text: string };

/** An editor or a package upgrade may remove a file for a moment. */
const RETURN_MS = 5 * 60_000;
const NAMED_MAX = 3;

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 20);
}

/** A grant keeps its digest when it moves to another file. */
export function byDigest(grants: readonly Grant[]): ReadonlyMap<string, Grant> {
  const found = new Map<string, Grant>();
  for (const grant of grants) {
    const digest = digestOf(`${grant.kind} ${grant.subject} ${grant.identity}`);
    if (!found.get(digest)?.text) found.set(digest, grant);
  }
  return found;
}

/** @param isExpected whether a grant that is not in the ledger needs no review */
export function updatedLedger(
  before: GrantLedger,
  grants: ReadonlyMap<string, Grant>,
  { wallMs, isExpected }: { wallMs: number; isExpected: (grant: Grant) => boolean },
): GrantLedger {
  const after: GrantLedger = {};
  for (const [digest, { change, goneMs = wallMs }] of Object.entries(before)) {
    if (grants.has(digest)) after[digest] = { change };
    else if (change === '' && wallMs - goneMs < RETURN_MS) after[digest] = { change, goneMs };
  }
  const added = [...grants].filter(([digest]) => after[digest] === undefined);
  for (const [digest] of added) after[digest] = { change: '' };
  for (const batch of batchesOf(added.filter(([, grant]) => !isExpected(grant)))) {
    const change = nameOf(batch);
    for (const [digest] of batch) after[digest] = { change };
  }
  return after;
}

/** A name that is safe to type in a shell. Empty if no grant is worth a description. */
function nameOf(batch: readonly [string, Grant][]): string {
  const [, first] = batch.find(([, { text }]) => text !== '') ?? [];
  if (first === undefined) return '';
  const mark = digestOf(batch.map(([digest]) => digest).join()).slice(0, 6);
  return `${first.kind}:${first.subject.replace(/[^\w.@-]/g, '').slice(0, 40)}:${mark}`;
}

/** One edit of a file is one change, and so is all that one user gains. */
function batchesOf(added: readonly [string, Grant][]): (readonly [string, Grant][])[] {
  const bySource = [...grouped(added, ([, { source }]) => source).values()];
  const subjectsOf = (batch: readonly [string, Grant][]): string =>
    [...new Set(batch.map(([, { subject }]) => subject))].sort().join();
  return [...grouped(bySource, subjectsOf).values()].map((batches) => batches.flat());
}

/** The changes of which any grant remains. */
export function changesOf(ledger: GrantLedger, grants: ReadonlyMap<string, Grant>): GrantChange[] {
  const byChange = grouped([...grants], ([digest]) => ledger[digest]?.change ?? '');
  return [...byChange]
    .filter(([name]) => name !== '')
    .map(([name, entries]) => {
      const texts = [...new Set(entries.flatMap(([, grant]) => sourcedText(grant)))];
      const more = texts.length > NAMED_MAX ? [`and ${texts.length - NAMED_MAX} more`] : [];
      return { name, text: [...texts.slice(0, NAMED_MAX), ...more].join('; ') };
    })
    .filter(({ text }) => text !== '');
}

function sourcedText({ text, source }: Grant): string[] {
  if (text === '') return [];
  return [text.includes(source) ? text : `${text} (${source})`];
}
