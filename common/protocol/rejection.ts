import { z } from 'zod';

/** Why a server does not accept an agent, where that changes the agent's fallback alerting. */
export const REJECTION_CODES = {
  /** The server has failed, and has notified of that itself. */
  serverFailure: 'server-failure',
  /** The server alerts on the duplicate identity. */
  quarantined: 'quarantined',
  /** An admin has selected another host for this identity. */
  replaced: 'replaced',
} as const;

/** With `serverFailure`: a check's problem that the server's own notification has already reported. */
export const coveredAlert = z.object({
  key: z.string().max(1_024),
  channelIds: z.array(z.string().max(200)).max(1_000),
});
