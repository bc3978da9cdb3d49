import { AppError } from '@/common/base/errors';
import { formatExact } from '@/common/base/format';
import type { RuleStatusName, Waiver } from './compliance-view';

export interface EvidenceQuery {
  /** Default: now. */
  readonly atMs?: number | undefined;
  readonly group?: string | undefined;
  /** The `next` of the previous page. */
  readonly after?: string | undefined;
}

/** One rule on one node. */
export interface EvidenceResult {
  readonly rules: string;
  readonly rule: string;
  /** The display name, or else the rule's name. */
  readonly title: string;
  readonly status: RuleStatusName;
  /** When the node began to report this state; null if that is not known. */
  readonly sinceMs: number | null;
  /** The differences and the reason; null if they were not reported or are no longer stored. */
  readonly evidence: string | null;
  /** The waiver that covers it, even if it passes. */
  readonly waiverId: string | null;
}

export interface EvidenceNode {
  readonly id: string;
  readonly name: string;
  /** Why the node has no valid results; null if it has. */
  readonly missing: 'not-reporting' | 'quarantined' | 'no-results' | null;
  /** Null if it never reported, and for a past time. */
  readonly lastReportMs: number | null;
  readonly results: readonly EvidenceResult[];
}

export interface EvidencePage {
  readonly atMs: number;
  /** The time at which the page was read. */
  readonly createdMs: number;
  readonly nodes: readonly EvidenceNode[];
  /** The active waivers that apply to these nodes. */
  readonly waivers: readonly Waiver[];
  /** Null on the last page. */
  readonly next: string | null;
}

/** The rule results of a fleet or a group at one time. */
export interface Evidence extends Omit<EvidencePage, 'next'> {
  /** Empty for all nodes. */
  readonly group: string;
}

/**
 * Reads all pages, and sorts the nodes by name.
 * @throws {AppError} NOT_FOUND if there is no node, because an empty report would look like a pass
 */
export async function collectEvidence(
  query: Omit<EvidenceQuery, 'after'>,
  readPage: (query: EvidenceQuery) => Promise<EvidencePage>,
): Promise<Evidence> {
  const first = await readPage(query);
  const pages = [first];
  for (let page = first; page.next !== null; pages.push(page))
    page = await readPage({ ...query, after: page.next });
  const { group = '' } = query;
  const nodes = pages.flatMap((page) => page.nodes);
  if (nodes.length === 0) {
    const time = formatExact(first.atMs, 'UTC');
    const message =
      group === ''
        ? `No node was enrolled at ${time}.`
        : `Group ${group} had no members at ${time}. Check its name under Nodes → Groups.`;
    throw new AppError('NOT_FOUND', message);
  }
  const waivers = new Map(pages.flatMap((page) => page.waivers).map((one) => [one.id, one]));
  return {
    atMs: first.atMs,
    createdMs: first.createdMs,
    group,
    nodes: nodes.sort((one, other) => one.name.localeCompare(other.name)),
    waivers: [...waivers.values()].sort((one, other) => one.expiresMs - other.expiresMs),
  };
}
