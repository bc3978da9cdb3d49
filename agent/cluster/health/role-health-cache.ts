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
  /** The member's check problems at its last response. */
  readonly problems: string | undefined;
  readonly hasResult: boolean;
  /** Its first requests failed, perhaps because it does not know this node yet. */
  readonly isRetrying: boolean;
  /** Undefined if the member has never responded. */
  readonly passing: readonly string[] | undefined;
}

function hasUnannouncedRoles({ roles, services = [] }: MemberMetadata): boolean {
  return roles.some((role) => !services.some(({ id }) => id === role));
}

/**
 * Role health of the zone's members that do not gossip it, such as older agents. Fetched when a
 * member's metadata changes, and periodically.
 */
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
    const announced = member.services?.find(({ id }) => id === role);
    if (announced !== undefined) return announced.health === 'passing';
    return this.#entries.get(member.id)?.passing?.includes(role) ?? member.checks.critical === 0;
  }

  /** Whether its last response still applies, or it is too old to respond. */
  hasResult({ id }: MemberMetadata): boolean {
    return this.#entries.get(id)?.hasResult === true;
  }

  async refresh(): Promise<void> {
    const members = this.#peers.alive().filter(hasUnannouncedRoles);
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

  async #fetch({ id, incarnation, agentVersion, checks }: MemberMetadata): Promise<void> {
    const before = this.#entries.get(id);
    const firstRequestMs = before?.firstRequestMs ?? this.#clock.nowMs();
    const reported = await this.#peers
      .request(id, HEALTH_TOPIC, { withChecks: false })
      .then((response) => nodeHealth.parse(response).passingRoles)
      .catch(() => undefined);
    const fetchedMs = this.#clock.nowMs();
    const passing = reported ?? before?.passing;
    const current = `${checks.critical} ${checks.warning} ${checks.unknown}`;
    const problems = reported === undefined ? before?.problems : current;
    // Not every agent of 0.1 serves the request.
    const isOlder = passing === undefined && agentVersion.startsWith('0.1.');
    const hasResult = isOlder || problems === current;
    const isRetrying = !hasResult && fetchedMs - firstRequestMs < REFRESH_MS;
    const times = { fetchedMs, firstRequestMs };
    this.#entries.set(id, { ...times, incarnation, isRetrying, passing, problems, hasResult });
    if (hasResult !== before?.hasResult || passing?.join() !== before.passing?.join())
      this.version += 1;
  }
}
