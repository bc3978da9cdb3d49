import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { type Challenge, SERVER_KEYS_MAX } from '@/common/protocol/session';
import { TICKET_BYTES } from '@/common/protocol/ticket';
import { PROTOCOL_MIN } from '@/common/protocol/version';

/** Schemas for the response fields that the agent uses. Newer servers may add fields. */

const bytes = (...lengths: readonly number[]) =>
  z
    .instanceof(Uint8Array)
    .refine(({ length }) => lengths.includes(length), `expected ${lengths.join(' or ')} bytes`);

const protocolAnswer = z.object({ protocol: z.number().int() });

const challengeAnswer = z.object({
  protocol: z.number().int(),
  nonce: bytes(32),
  serverTimeMs: z.number(),
  keyId: z.string().max(32),
  keys: z
    .array(
      z.object({
        publicKey: bytes(32),
        endorsement: bytes(0, 64),
        endorsedBy: z.string().max(32),
        isRetired: z.boolean(),
      }),
    )
    .max(SERVER_KEYS_MAX),
  signature: bytes(64),
});

/**
 * Checks the protocol version first, because older servers use another format.
 * @throws {AppError} INVALID for a protocol that is no longer supported
 */
export function parseChallenge(payload: unknown): Challenge {
  const { protocol } = protocolAnswer.parse(payload);
  if (protocol >= PROTOCOL_MIN) return challengeAnswer.parse(payload);
  throw new AppError(
    'INVALID',
    `The server uses protocol ${protocol}, this agent needs at least ${PROTOCOL_MIN}; update the server.`,
  );
}

export const openedResponse = z.object({
  nodeId: z.string().max(64),
  serverTimeMs: z.number(),
  admission: z.enum(['active', 'pending']),
  ticket: bytes(0, TICKET_BYTES),
  isKeyAsked: z.boolean(),
  received: z.array(
    z.object({
      epoch: z.string(),
      first: z.number().int(),
      last: z.number().int(),
    }),
  ),
});

export const enrolledResponse = z.object({
  nodeId: z.string().max(64),
  admission: z.enum(['active', 'pending']),
});

export const acknowledgementResponse = z.object({ epoch: z.string(), sequence: z.number().int() });
