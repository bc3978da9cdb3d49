import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { MEMBER_STATES, memberId, memberMetadata, suspicionReport, zoneName } from './member';

export const GONE_REPORTED_MAX = 32;
export const STATES_REPORTED_MAX = 1_000;
export const ROUND_TRIPS_REPORTED_MAX = 64;

const members = z.number().int().min(0).max(1_000_000);

/** A member that is not considered alive, and why. */
export const goneMember = z.strictObject({
  id: memberId,
  name: machineText(128, 1),
  zone: zoneName,
  state: z.enum(MEMBER_STATES).exclude(['alive']),
  /** By the reporter's clock. */
  sinceMs: moment,
  incarnation: memberMetadata.shape.incarnation,
  accusations: z.array(suspicionReport).max(8),
});

export type GoneMember = z.infer<typeof goneMember>;

const ids = z.array(memberId).max(STATES_REPORTED_MAX);

/** An agent's view of the cluster, reported in full on change. */
export const reportedMembership = z.discriminatedUnion('gossip', [
  z.strictObject({ gossip: z.literal('off') }),
  z.strictObject({
    gossip: z.literal('on'),
    zone: zoneName,
    isRelay: z.boolean(),
    /** The reporting agent's incarnation. */
    incarnation: memberMetadata.shape.incarnation,
    addresses: memberMetadata.shape.addresses,
    /** 64-bit digest of the zone's member IDs and states. Equal digests mean equal views. */
    digest: z.string().regex(/^[0-9a-f]{1,16}$/),
    counts: z.strictObject({ alive: members, suspect: members, dead: members, left: members }),
    /** Non-alive members by state, newest first, truncated to fit. */
    states: z.strictObject({ suspect: ids, dead: ids, left: ids }),
    /** A shorter list of those members with evidence, newest first. */
    gone: z.array(goneMember).max(GONE_REPORTED_MAX),
  }),
]);

export type ReportedMembership = z.infer<typeof reportedMembership>;
export type MembershipOn = Extract<ReportedMembership, { gossip: 'on' }>;

/** Smoothed round-trip times of members that responded in the last minute. */
export const reportedRoundTrips = z.strictObject({
  ms: z
    .record(memberId, z.number().min(0).max(86_400_000))
    .refine((ms) => Object.keys(ms).length <= ROUND_TRIPS_REPORTED_MAX, 'too many members'),
});

export type ReportedRoundTrips = z.infer<typeof reportedRoundTrips>;

/** A compact entry in an agent's member list response. */
export const memberSeen = z.strictObject({
  id: memberId,
  name: machineText(128, 1),
  zone: zoneName,
  state: z.enum(MEMBER_STATES),
  sinceMs: moment,
  incarnation: memberMetadata.shape.incarnation,
  roundTripMs: z.number().min(0).nullable(),
  heardMs: moment.nullable(),
  /** Members that suspect it. */
  accusers: z.array(memberId).max(16),
});

export type MemberSeen = z.infer<typeof memberSeen>;

export const MEMBERS_SEEN_MAX = 1_000;

/** An agent's member list. `leftOut` counts entries that did not fit. */
export const membersSeen = z.strictObject({
  digest: z.string().max(16),
  members: z.array(memberSeen).max(MEMBERS_SEEN_MAX),
  leftOut: members,
});

export type MembersSeen = z.infer<typeof membersSeen>;
