import type { EnrolmentChange, EnrolmentNews } from '@/common/fleet/enrolment';
import { ADMISSIONS, type Admission } from '@/common/fleet/node';
import type { Database } from '@/server/db/database';
import type { Bus, LiveEventOf } from '@/server/platform/live/bus';

export interface WatchDeps {
  readonly database: Database;
  readonly bus: Bus;
}

/** An optional token or node filter. */
export interface EnrolmentFilter {
  readonly tokenId?: string | undefined;
  readonly nodeId?: string | undefined;
}

const KNOWN_MAX = 500;

/**
 * Streams enrolment events. For a token, it sends the status of earlier enrolments first and after
 * missed events, so that a reconnecting page loses none.
 */
export async function* watchEnrolment(
  { database, bus }: WatchDeps,
  { tokenId, nodeId }: EnrolmentFilter,
  signal: AbortSignal | undefined,
): AsyncIterable<EnrolmentNews> {
  const soFar = async () => (tokenId === undefined ? [] : await cameWith(database, tokenId));
  using arriving = bus.follow(['enrolment', 'resync'], signal);
  yield* await soFar();
  for await (const events of arriving) {
    for (const event of events) {
      if (event.kind === 'resync') yield* await soFar();
      else if (isWanted(event, { tokenId, nodeId })) yield eventOf(event);
    }
  }
}

function isWanted(event: LiveEventOf<'enrolment'>, { tokenId, nodeId }: EnrolmentFilter): boolean {
  if (tokenId !== undefined && event.tokenId !== tokenId) return false;
  return nodeId === undefined || event.nodeId === nodeId;
}

function eventOf({ what: kind, nodeId, name, tokenId }: LiveEventOf<'enrolment'>): EnrolmentNews {
  return { kind, nodeId, name, tokenId };
}

async function cameWith({ prisma }: Database, tokenId: string): Promise<EnrolmentNews[]> {
  const nodes = await prisma.node.findMany({
    where: { enrolmentTokenId: tokenId },
    orderBy: [{ enrolledAt: 'asc' }, { id: 'asc' }],
    take: KNOWN_MAX,
  });
  return nodes.map(({ id, name, admission }) => ({
    kind: NOW[ADMISSIONS.find((one) => one === admission) ?? 'revoked'],
    nodeId: id,
    name,
    tokenId,
  }));
}

const NOW: Readonly<Record<Admission, EnrolmentChange>> = {
  active: 'enrolled',
  pending: 'pending',
  quarantined: 'quarantined',
  revoked: 'revoked',
};
