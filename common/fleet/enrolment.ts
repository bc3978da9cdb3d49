import { z } from 'zod';
import { DAY_MS, MINUTE_MS } from '@/common/base/duration';
import { groupName } from './desired-state';
import { HOST_PERMISSION_NAMES } from './host-permissions';
import { zoneName } from './member';
import type { NodeClaimant } from './node';

export const ENROLMENT_MS_MIN = 5 * MINUTE_MS;
const ENROLMENT_MS_DEFAULT = 60 * MINUTE_MS;
/** Maximum lifetime of a single-use token. */
const ENROLMENT_MS_MAX_ONE = DAY_MS;
/** Maximum lifetime of a multi-use token. */
const ENROLMENT_MS_MAX_MANY = 30 * DAY_MS;
const ENROLMENT_USES_MAX = 10_000;

const line = (lengthMax: number) =>
  z
    .string()
    .trim()
    .max(lengthMax)
    .regex(/^\P{Cc}*$/u, 'Expected one line of text.');

/** Settings for the hosts that a token enrols. */
export const newEnrolmentToken = z
  .strictObject({
    note: line(128).default(''),
    expiresInMs: z
      .number()
      .int()
      .min(ENROLMENT_MS_MIN)
      .max(ENROLMENT_MS_MAX_MANY)
      .default(ENROLMENT_MS_DEFAULT),
    usesMax: z.number().int().min(1).max(ENROLMENT_USES_MAX).default(1),
    groups: z.array(groupName).max(64).default([]),
    zone: z.union([z.literal(''), zoneName]).default(''),
    /** CIDR or one address; empty for any. */
    addressRange: z.string().trim().max(64).default(''),
    needsApproval: z.boolean().default(false),
    /** Adds `--allow-…` flags to the install command. The token itself grants nothing. */
    allow: z.array(z.enum(HOST_PERMISSION_NAMES)).max(16).default([]),
    /** Adds `--connect-dns`, which routes the agent's DNS names through systemd-resolved. */
    connectDns: z.boolean().optional(),
    /** Host and port from the user's address bar, which agents also use to reach the server. */
    reachedAt: z
      .string()
      .regex(/^(\[[0-9a-f:.]{2,45}\]|[a-z0-9.-]{1,253})(:\d{1,5})?$/i)
      .optional(),
  })
  .refine(
    ({ usesMax, expiresInMs }) => usesMax > 1 || expiresInMs <= ENROLMENT_MS_MAX_ONE,
    'A single-use token can be valid for at most one day.',
  );

export type NewEnrolmentToken = z.infer<typeof newEnrolmentToken>;

export interface EnrolmentTokenRow {
  readonly id: string;
  readonly note: string;
  readonly createdMs: number;
  readonly createdBy: string;
  readonly expiresMs: number;
  readonly uses: number;
  readonly usesMax: number;
  readonly groups: readonly string[];
  readonly zone: string;
  readonly addressRange: string;
  readonly needsApproval: boolean;
  readonly revoked: boolean;
  readonly state: 'open' | 'used' | 'expired' | 'revoked';
}

/** A new join token. Its secret is shown once and not stored. */
export interface IssuedEnrolmentToken {
  readonly tokenId: string;
  readonly joinString: string;
  readonly oneLiner: string;
  /** A Compose file that runs the agent in a container. */
  readonly composeFile: string;
  readonly expiresMs: number;
}

/** A host that awaits approval or is quarantined for a duplicate identity. */
export interface WaitingNode {
  readonly nodeId: string;
  readonly name: string;
  readonly hostname: string;
  readonly address: string;
  readonly machineId: string;
  readonly bootId: string;
  /** Facts reported at enrolment. */
  readonly facts: Readonly<Record<string, unknown>>;
  readonly tokenNote: string;
  readonly sinceMs: number;
  readonly reason: string;
  readonly claimants: readonly NodeClaimant[];
  /** An existing node with the same machine ID, which this one may replace. */
  readonly sameMachine: { readonly nodeId: string; readonly name: string } | null;
}

export interface WaitingNodes {
  readonly pending: readonly WaitingNode[];
  readonly quarantined: readonly WaitingNode[];
}

export interface ServerKeysView {
  /** Fingerprint of the signing key, as used in join strings. */
  readonly fingerprint: string;
  readonly keys: readonly {
    readonly id: string;
    readonly fingerprint: string;
    readonly state: 'current' | 'active' | 'retired';
    readonly createdMs: number;
  }[];
  readonly tls: TlsView;
  /** Agents that have not connected since the last key rotation. */
  readonly agentsOnOldKey: number;
}

export interface TlsView {
  /** `off` if the server listens only on loopback. */
  readonly mode: 'off' | 'own' | 'given';
  /** SHA-256 of the certificate's public key, base64; empty without one. */
  readonly spkiPin: string;
  readonly notAfterMs: number | null;
}

/** An enrolment event: a join, an admission decision or a key change. */
export type EnrolmentChange =
  | 'enrolled'
  | 'pending'
  | 'quarantined'
  | 'refused'
  | 'settled'
  | 'revoked'
  | 'removed'
  | 'key-asked'
  | 'key-changed';

export interface EnrolmentNews {
  readonly kind: EnrolmentChange;
  readonly nodeId: string;
  readonly name: string;
  readonly tokenId: string;
}
