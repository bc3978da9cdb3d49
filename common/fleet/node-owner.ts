import { z } from 'zod';

export const OWNER_LENGTH_MAX = 128;
export const NOTE_LENGTH_MAX = 1_000;

/** The person or team responsible for a node. */
export const nodeOwner = z
  .string()
  .trim()
  .max(OWNER_LENGTH_MAX, `The owner must be at most ${OWNER_LENGTH_MAX} characters.`)
  .regex(/^\P{Cc}*$/u, 'The owner must be a single line.');

/** Plain text for whoever responds to a node's alerts. */
export const nodeNote = z
  .string()
  .trim()
  .max(NOTE_LENGTH_MAX, `The note must be at most ${NOTE_LENGTH_MAX} characters.`)
  .regex(/^[\P{Cc}\t\r\n]*$/u, 'The note must not contain control characters.');
