import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import { moment } from '@/common/base/moment';
import { machineText } from '@/common/base/text';
import { groupName } from './desired-state';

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

/** Where an agent gossips, for UDP and TCP alike: `192.0.2.7:6768`, `[2001:db8::7]:6768`. */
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
  /** When this run of its agent began, by its own clock. Of two that show one id the later goes on. */
  bootEpochMs: moment,
  /** What people call it: display name, configured name or host name. */
  name: machineText(128, 1),
  hostname: machineText(255, 1),
  /** The first is tried first. */
  addresses: z.array(gossipAddress).min(1).max(4),
  zone: zoneName,
  /** All groups, as far as they fit; `groupsLeftOut` of them did not. */
  groups: z.array(machineText(128, 1)).max(256),
  groupsLeftOut: count,
  /** It speaks for its zone with the zones above and below, and passes reports on. */
  isRelay: z.boolean(),
  /** It may be made one. */
  canRelay: z.boolean(),
  /** It reaches its server by itself, now or moments ago: a relay that does passes reports on. */
  reachesServer: z.boolean().default(false),
  teller: z.enum(NOTIFIER_STATES).default('none'),
  /** Roles of packs that apply to it, by id. */
  roles: z.array(machineText(200, 1)).max(64),
  /** Check counts by state, broadcast at most every few seconds. */
  checks: z.strictObject(
    Object.fromEntries(CHECK_STATES.map((state) => [state, count])) as Record<
      (typeof CHECK_STATES)[number],
      typeof count
    >,
  ),
  agentVersion: machineText(64, 1),
  /** The versions of gossip that it speaks, lowest and highest. */
  protocol: z.tuple([z.number().int().min(1).max(255), z.number().int().min(1).max(255)]),
});

export type MemberMetadata = z.infer<typeof memberMetadata>;

export const METADATA_BYTES_MAX = 8_192;

/**
 * How a probe failed. `no-answer`: no direct or indirect response; `refused`: the host responds but
 * the agent does not; `told`: learned from another member; `judged`: a relay reports that its own
 * zone considers it dead.
 */
export const PROBE_FAILURES = ['no-answer', 'refused', 'told', 'judged'] as const;

/** Why one member holds another for gone: signed by the accuser. */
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

/** What an agent knows of one member, and by which evidence. */
export interface MemberView {
  readonly card: MemberMetadata;
  readonly state: MemberState;
  /** By this agent's wall clock. */
  readonly sinceMs: number;
  /** Who holds it for gone, oldest first; empty for one that is alive or left by itself. */
  readonly accusations: readonly SuspicionReport[];
  /** When it last answered this agent itself; null for never. */
  readonly heardMs: number | null;
  /** Of the last probes of it by this agent, smoothed (RFC 6298 §2); null before the first. */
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

/** One line of the membership's history. */
export type MemberChange = z.infer<typeof memberChange>;

/** An event of people or packs, flooded to the whole zone. */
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
