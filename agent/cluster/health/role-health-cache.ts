import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import type { Clock } from '@/common/base/clock';
import type { MemberMetadata } from '@/common/fleet/member';
import type { ZonePeers } from '../zone-peers';
import { HEALTH_TOPIC, nodeHealth } from './node-health';

const REFRESH_MS = 15_000;
const PARALLEL_MAX = 16;

interface Entry {
  readonly incarnation: number;
  readonly fetchedMs: number;
  readonly firstRequestMs: number;
  /** Its first requests failed, perhaps because it does not know this node yet. */
  readonly isRetrying: boolean;
  /** Undefined if the member has never responded. */
  readonly passing: readonly string[] | undefined;
}

/** Role health of the zone's members. Fetched when a member's metadata changes, and periodically. */
export class RoleHealthCache {
  readonly #peers: Pick<ZonePeers, 'alive' | 'request'>;
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();
  /** Increases whenever a result changes. */
  version = 0;

  constructor(peers: Pick<ZonePeers, 'alive' | 'request'>, clock: Clock) {
    this.#peers = peers;
    this.#clock = clock;
  }

  /** Older agents and other zones do not report role health; their critical checks decide. */
  isPassing(member: MemberMetadata, role: string): boolean {
    return this.#entries.get(member.id)?.passing?.includes(role) ?? member.checks.critical === 0;
  }

  /** Whether the member has responded, or is no longer expected to. */
  hasResult({ id }: MemberMetadata): boolean {
    return this.#entries.get(id)?.isRetrying === false;
  }

  async refresh(): Promise<void> {
    const members = this.#peers.alive().filter(({ roles }) => roles.length > 0);
    const due = members.filter(({ id, incarnation }) => {
      const entry = this.#entries.get(id);
      return (
        entry?.incarnation !== incarnation ||
        entry.isRetrying ||
        this.#clock.nowMs() - entry.fetchedMs >= REFRESH_MS
      );
    });
    await mapConcurrently(PARALLEL_MAX, due, (member) => this.#fetch(member));
    const known = new Set(members.map(({ id }) => id));
    for (const [id, { fetchedMs }] of this.#entries) {
      if (!known.has(id) && this.#clock.nowMs() - fetchedMs > 3_600_000) this.#entries.delete(id);
    }
  }

  async #fetch({ id, incarnation, agentVersion }: MemberMetadata): Promise<void> {
    const before = this.#entries.get(id);
    const firstRequestMs = before?.firstRequestMs ?? this.#clock.nowMs();
    const passing = await this.#peers
      .request(id, HEALTH_TOPIC, { withChecks: false })
      .then((response) => nodeHealth.parse(response).passingRoles)
      .catch(() => before?.passing);
    const fetchedMs = this.#clock.nowMs();
    // Not every agent of 0.1 serves the request.
    const isExpected = !agentVersion.startsWith('0.1.') && fetchedMs - firstRequestMs < REFRESH_MS;
    const isRetrying = passing === undefined && isExpected;
    this.#entries.set(id, { incarnation, fetchedMs, firstRequestMs, isRetrying, passing });
    if (isRetrying !== before?.isRetrying || passing?.join() !== before.passing?.join())
      this.version += 1;
  }
}
