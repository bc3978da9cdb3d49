import { z } from 'zod';

export const TOKEN_DAYS_MAX = 365;
const SCOPES_MAX = 64;

export const newToken = z.strictObject({
  name: z.string().trim().min(1, 'Enter a token name.').max(64),
  /** `nodes:read`, `nodes:write`, `*:read` …; see `tokens.scopes`. */
  scopes: z.array(z.string().min(1).max(64)).min(1, 'Select at least one scope.').max(SCOPES_MAX),
  expiresInDays: z.int().min(1).max(TOKEN_DAYS_MAX, `At most ${TOKEN_DAYS_MAX} days.`),
  /** `10.0.0.0/8`, `192.0.2.7`; empty for any address. */
  addressRange: z.string().trim().max(64).default(''),
  /** Owner of the token. Only the server console can select another account. */
  userId: z.string().min(1).max(64).optional(),
});
export type NewToken = z.infer<typeof newToken>;

export const tokenTarget = z.strictObject({ tokenId: z.string().min(1).max(64) });
export const tokenQuery = z
  .strictObject({ all: z.boolean().default(false) })
  .default({ all: false });

/** An API token, without its secret. */
export interface TokenRow {
  readonly id: string;
  readonly name: string;
  readonly scopes: readonly string[];
  readonly addressRange: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  /** Accurate to one minute; null if never used. */
  readonly lastUsedMs: number | null;
  readonly lastAddress: string;
  readonly revoked: boolean;
  readonly userName: string;
  readonly own: boolean;
}

export interface IssuedToken {
  readonly id: string;
  /** `opsk_<id>_<secret>`. It is not stored and cannot be shown again. */
  readonly token: string;
  readonly expiresMs: number;
}

export interface TokenScope {
  readonly scope: string;
  readonly help: string;
}
