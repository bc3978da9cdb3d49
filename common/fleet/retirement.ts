import { z } from 'zod';
import { MINUTE_MS } from '@/common/base/duration';
import { nodeRef } from '@/common/base/node-ref';
import { type MoveLine, raftLine, serviceLine, worstFirst } from './move-lines';
import type { MovePreview } from './zone-move';

export const RETIREMENT_DRAIN_MS = 30_000;

export const retirementRequest = z.strictObject({
  nodeId: nodeRef,
  /** The wait for open connections and DNS caches after the node has left the load balancers. */
  drainMs: z
    .int()
    .min(0)
    .max(3 * MINUTE_MS)
    .default(RETIREMENT_DRAIN_MS),
  /** Also if a service loses its last serving member, or Raft its quorum. */
  allowDowntime: z.boolean().default(false),
  /** Also if the drain is not confirmed. Requests may be lost. */
  force: z.boolean().default(false),
});

export type RetirementRequest = z.infer<typeof retirementRequest>;

/** A credential that the server sends to a node. */
export type HeldSecret =
  | { readonly kind: 'pack'; readonly pack: string; readonly name: string; readonly scope: string }
  /** A device is named by its address. */
  | { readonly kind: 'channel' | 'monitor' | 'device'; readonly name: string };

/** What a zone loses with a node. `services` has only those that the node serves. */
export interface RetirementPreview extends Pick<MovePreview, 'isLive' | 'raft' | 'services'> {
  readonly name: string;
  readonly zone: string;
  readonly secrets: readonly HeldSecret[];
}

export interface RetirementStep {
  readonly step: 'drain' | 'revoke' | 'raft' | 'lists';
  /** `skipped`: there was nothing to do or to observe. */
  readonly status: 'confirmed' | 'unconfirmed' | 'skipped';
  readonly text: string;
  /** The nodes that have not confirmed it. */
  readonly pending: readonly { readonly name: string; readonly reason: string }[];
}

export interface Retirement {
  readonly name: string;
  /** False if the drain was not confirmed. The node is then back in service. */
  readonly isRetired: boolean;
  readonly steps: readonly RetirementStep[];
  /** To be rotated, because the host still has them. */
  readonly secrets: readonly HeldSecret[];
}

/** The effects of a retirement, worst first. A critical one needs `allowDowntime`. */
export function retirementLines({ zone, raft, services }: RetirementPreview): MoveLine[] {
  return worstFirst([raftLine(raft, zone), ...services.map((each) => serviceLine(each, zone))]);
}

const KIND_TEXTS = {
  channel: 'notification channel',
  monitor: 'credentials of the monitor',
  device: 'SNMP credentials for',
} as const;

/** `shop.password (group:app)` */
export function heldSecretText(secret: HeldSecret): string {
  return secret.kind === 'pack'
    ? `${secret.pack}.${secret.name} (${secret.scope})`
    : `${KIND_TEXTS[secret.kind]} ${secret.name}`;
}
