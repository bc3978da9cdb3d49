import type { AuditVerdict } from '@/common/admin/audit';
import { type AuditLink, CHAIN_START, errorOf, sameBytes } from './audit-chain';
import type { AuditStore } from './audit-store';

type Fault = NonNullable<AuditVerdict['fault']>;
type Rows = Pick<AuditStore, 'after'>;

/** Rows that are read at once. */
const PAGE = 500;

/**
 * Verifies the whole chain, including rows appended meanwhile, and checks that it reaches `head`.
 * @param head read before the first row; `undefined` if this server has not saved one
 */
export async function verifyChain(store: Rows, head: AuditLink | undefined): Promise<AuditVerdict> {
  let headMatches = false;
  const { last, fault } = await followChain(store, CHAIN_START, (link) => {
    headMatches ||= head?.seq === link.seq && sameBytes(head.hash, link.hash);
  });
  const found = fault ?? (headMatches ? null : headFault(head, last));
  return {
    ok: found === null,
    entries: Number(last.seq),
    checkedTo: last.seq === CHAIN_START.seq ? '' : String(last.seq),
    fault: found,
    headMatches,
  };
}

/**
 * @param reached called for `from` and each valid row after it
 * @returns the last valid row and the next row's error
 */
export async function followChain(
  store: Rows,
  from: AuditLink,
  reached: (link: AuditLink) => void = () => undefined,
): Promise<{ last: AuditLink; fault: Fault | null }> {
  let last = from;
  reached(last);
  for (;;) {
    const rows = await store.after(last.seq === CHAIN_START.seq ? SEQ_MIN : last.seq, PAGE);
    for (const row of rows) {
      const what = errorOf(last, row);
      if (what !== undefined) return { last, fault: { seq: String(row.seq), what } };
      last = row;
      reached(last);
    }
    if (rows.length < PAGE) return { last, fault: null };
  }
}

/** A tampered row can have any number, including one below the first. */
const SEQ_MIN = -(2n ** 63n);

function headFault(head: AuditLink | undefined, last: AuditLink): Fault {
  if (head === undefined) {
    const what = 'the file audit.head is missing, so the end of the log cannot be verified';
    return { seq: String(last.seq), what };
  }
  if (head.seq > last.seq) {
    const what = `rows ${last.seq + 1n} to ${head.seq} were removed`;
    return { seq: String(last.seq + 1n), what };
  }
  return { seq: String(head.seq), what: 'the log was rewritten up to this row or beyond' };
}
