import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { groupName } from './desired-state';
import { announcedService } from './service-members';

/**
 * A member's state in one agent's view. `suspect`: a probe failed, and it can still refute; `dead`:
 * it did not in time; `left`: it announced its departure.
 */
export const MEMBER_STATES = ['alive', 'suspect', 'dead', 'left'] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

export const memberId = z.string().regex(/^[a-z2-7]{26}$/, 'expected a node ID');

export const zoneName = groupName;

/** The zone used if none is configured. */
export const DEFAULT_ZONE = 'default';

/** An agent's UDP and TCP gossip address: `192.0.2.7:6768`, `[2001:db8::7]:6768`. */
export const gossipAddress = machineText(64, 3);

export const GOSSIP_PORT = 6768;

const count = z.number().int().min(0).max(1_000_000);

/**
 * Whether a member can notify. `none`: no channels; `served`: a reachable server notifies; `alone`:
 * it has channels and no reachable server.
 */
export const NOTIFIER_STATES = ['none', 'served', 'alone'] as const;
export type NotifierState = (typeof NOTIFIER_STATES)[number];

/** A member's self-signed metadata, at most `METADATA_BYTES_MAX` when encoded. */
export const memberMetadata = z.strictObject({
  id: memberId,
  /** Raised only by the member, to refute a suspicion or change its metadata. */
  incarnation: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER),
  /** Agent start time by its own clock. If two agents share an ID, the later one wins. */
  bootEpochMs: moment,
  /** The display name, else the configured name, else the host name. */
  name: machineText(128, 1),
  hostname: machineText(255, 1),
  /** In order of preference. */
  addresses: z.array(gossipAddress).min(1).max(4),
  zone: zoneName,
  /** As many groups as fit. `groupsLeftOut` counts the rest. */
  groups: z.array(machineText(128, 1)).max(256),
  groupsLeftOut: count,
  /** Whether it represents its zone to parent and child zones and forwards reports. */
  isRelay: z.boolean(),
  /** Whether it is eligible to be a relay. */
  canRelay: z.boolean(),
  /** Whether it has, or just had, a direct server connection. Only such relays forward reports. */
  reachesServer: z.boolean().default(false),
  teller: z.enum(NOTIFIER_STATES).default('none'),
  /** IDs of its pack roles. */
  roles: z.array(machineText(200, 1)).max(64),
  /** Check counts by state, broadcast at most every few seconds. */
  checks: z.strictObject(
    Object.fromEntries(CHECK_STATES.map((state) => [state, count])) as Record<
      (typeof CHECK_STATES)[number],
      typeof count
    >,
  ),
  agentVersion: machineText(64, 1),
  /** Lowest and highest supported gossip protocol versions. */
  protocol: z.tuple([z.number().int().min(1).max(255), z.number().int().min(1).max(255)]),
  /** Its defined and detected roles, as many as fit. Absent for agents before version 0.4.0. */
  services: z.array(announcedService).max(64).exactOptional(),
  /** Its agent is stopping, but its host is not. */
  isRestarting: z.boolean().exactOptional(),
});

export type MemberMetadata = z.infer<typeof memberMetadata>;

export const METADATA_BYTES_MAX = 8_192;

/**
 * How a probe failed. `no-answer`: no direct or indirect response; `refused`: the host responds but
 * the agent does not; `told`: learned from another member; `judged`: a relay reports that its own
 * zone considers it dead.
 */
export const PROBE_FAILURES = ['no-answer', 'refused', 'told', 'judged'] as const;

/** Evidence for a suspicion, signed by the suspecting member. */
export const suspicionReport = z.strictObject({
  subject: memberId,
  /** Incarnation of the suspected member; a higher one refutes the suspicion. */
  incarnation: memberMetadata.shape.incarnation,
  accuser: memberId,
  /** By the suspecting member's clock. */
  atMs: moment,
  failure: z.enum(PROBE_FAILURES),
  /** Members whose indirect probes also failed. */
  helpers: z.array(memberId).max(8),
});

export type SuspicionReport = z.infer<typeof suspicionReport>;

/** An agent's view of one member, with evidence. */
export interface MemberView {
  readonly metadata: MemberMetadata;
  /** @deprecated Use `metadata`. Kept for scripts and handlers. */
  readonly card: MemberMetadata;
  readonly state: MemberState;
  /** By this agent's wall clock. */
  readonly sinceMs: number;
  /** Suspicions, oldest first; empty if alive or left gracefully. */
  readonly accusations: readonly SuspicionReport[];
  /** Last direct response to this agent; null if none. */
  readonly heardMs: number | null;
  /** Smoothed probe round-trip time (RFC 6298 §2); null before the first probe. */
  readonly roundTripMs: number | null;
}

export const memberChange = z.strictObject({
  atMs: moment,
  id: memberId,
  name: machineText(128, 1),
  zone: zoneName,
  change: z.enum([
    'joined',
    'suspected',
    'refuted',
    'died',
    'returned',
    'left',
    'forgotten',
    'renamed',
    'zone-changed',
    'relay-changed',
    'groups-changed',
    'twice',
  ]),
  /** Details such as `alive → suspect` or `+db, -web`; may be empty. */
  detail: machineText(512),
  incarnation: memberMetadata.shape.incarnation,
  accusations: z.array(suspicionReport).max(8),
});

/** A membership history entry. */
export type MemberChange = z.infer<typeof memberChange>;

/** A user or pack event, broadcast to the whole zone. */
export const clusterEvent = z.strictObject({
  /** Unique: 16 random bytes, hexadecimal. */
  id: z.string().regex(/^[0-9a-f]{32}$/),
  type: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_.:-]{0,63}$/, 'expected a word such as deploy'),
  payload: machineText(512),
  from: memberId,
  /** By the sender's clock. */
  atMs: moment,
});

export type ClusterEvent = z.infer<typeof clusterEvent>;
