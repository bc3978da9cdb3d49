import { z } from 'zod';
import { fleetPause } from '@/common/compliance/fleet-pause';
import { waiverEdit } from '@/common/compliance/waiver';

/** A kill switch state. It never expires, because a lost connection must not end a pause. */
export const switchPosition = z.strictObject({
  /** Increases with each change. */
  serial: z.number().int().min(1),
  pause: fleetPause.nullable(),
});

export type SwitchPosition = z.infer<typeof switchPosition>;

/** Plain JSON, identical in sessions, peer requests and on disk. */
export const signedSwitch = z.strictObject({
  /** A `SwitchPosition` as JSON. */
  text: z.string().max(10_000),
  /** The server's raw Ed25519 key. */
  publicKey: z.base64().max(44),
  signature: z.base64().max(88),
});

export type SignedSwitch = z.infer<typeof signedSwitch>;

/** The state that an agent stores and shares with peers; initially `null`. */
export const storedSwitch = z.strictObject({ held: signedSwitch.nullable() });

/** The waiver fields that a node needs. It matches groups locally, even without a server. */
export const nodeWaiver = waiverEdit.pick({
  rules: true,
  rule: true,
  group: true,
  expiresMs: true,
});

export type NodeWaiver = z.infer<typeof nodeWaiver>;

/** The server's restrictions on an agent's changes. */
export const enforcementConfig = z.strictObject({
  /** `null` if the fleet was never paused. */
  switch: signedSwitch.nullable(),
  waivers: z.array(nodeWaiver),
});

export type EnforcementConfig = z.infer<typeof enforcementConfig>;
