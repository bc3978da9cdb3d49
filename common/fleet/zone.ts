import { z } from 'zod';
import { zoneName } from './member';

const note = z
  .string()
  .trim()
  .max(128)
  .regex(/^\P{Cc}*$/u, 'Expected one line of text.');

/** Editable zone settings. */
export const zoneEdit = z.strictObject({
  name: zoneName,
  note,
  /** The parent zone; null for a top-level zone. */
  parent: zoneName.nullable(),
});

export type ZoneEdit = z.infer<typeof zoneEdit>;

/**
 * Key rotation steps. `installed`: accepted by all members; `used`: also used for encryption;
 * `leaving`: the previous key, accepted until no member encrypts with it.
 */
export const ZONE_KEY_STEPS = ['installed', 'used', 'leaving'] as const;
export type ZoneKeyStep = (typeof ZONE_KEY_STEPS)[number];

export interface ZoneKeyView {
  /** The key ID in encrypted packets: eight hexadecimal digits. */
  readonly id: string;
  readonly step: ZoneKeyStep;
  readonly createdMs: number;
}

/** A key rotation in progress, with pending confirmations. */
export interface ZoneKeyChange {
  readonly step: 'install' | 'use';
  readonly sinceMs: number;
  readonly confirmed: number;
  readonly awaited: number;
  /** Up to eight nodes that have not confirmed. */
  readonly awaitedNodes: readonly { readonly id: string; readonly name: string }[];
}

/** The agent modules that a zone can switch on. */
export type ZoneModule = 'dns' | 'raft';

/**
 * Why a node does not follow a zone's switch. `host-on` and `host-off`: its own configuration
 * decides; `other-zone`: it runs in another zone; `pending`: it has not applied the switch yet.
 */
export const EXCEPTION_REASONS = [
  'failed',
  'too-old',
  'host-off',
  'host-on',
  'other-zone',
  'offline',
  'pending',
] as const;
export type ExceptionReason = (typeof EXCEPTION_REASONS)[number];

/** The nodes that do not follow a zone's switch for the same reason. */
export interface SwitchException {
  readonly reason: ExceptionReason;
  readonly count: number;
  /** Up to eight. `error` is empty unless the reason is `failed`. */
  readonly nodes: readonly { readonly id: string; readonly name: string; readonly error: string }[];
}

/** The effect of a zone's switch on its nodes. */
export interface SwitchStatus {
  /** Live nodes that report running it. */
  readonly running: number;
  readonly exceptions: readonly SwitchException[];
}

/**
 * `created`: a node of the zone has the cluster's log; `lost`: a cluster was created, but no node
 * of the zone has its log; `awaiting-nodes`: a node that is offline, too old or pending might have
 * one; `too-few-nodes`: fewer than three run gossip and Raft.
 */
export type RaftClusterState =
  'off' | 'awaiting-nodes' | 'too-few-nodes' | 'creating' | 'created' | 'lost';

/** A zone. */
export interface ZoneRow extends ZoneEdit {
  readonly hasGossip: boolean;
  readonly hasDns: boolean;
  readonly hasRaft: boolean;
  readonly switches: Readonly<Record<'gossip' | ZoneModule, SwitchStatus>>;
  readonly raftCluster: RaftClusterState;
  readonly nodes: number;
  readonly createdMs: number;
  /** The active key first. */
  readonly keys: readonly ZoneKeyView[];
  readonly change: ZoneKeyChange | null;
  /** Why its keys cannot be distributed; otherwise empty. */
  readonly fault: string;
}
