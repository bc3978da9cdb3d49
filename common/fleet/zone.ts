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

/** A zone. */
export interface ZoneRow extends ZoneEdit {
  readonly hasGossip: boolean;
  readonly nodes: number;
  readonly createdMs: number;
  /** The active key first. */
  readonly keys: readonly ZoneKeyView[];
  readonly change: ZoneKeyChange | null;
  /** Why its keys cannot be distributed; otherwise empty. */
  readonly fault: string;
}
