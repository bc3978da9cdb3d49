import { z } from 'zod';
import { PACK_NAME_FORM } from '@/common/base/pack';

export const TOKEN_DAYS_MAX = 365;
const SCOPES_MAX = 64;
const PACKS_MAX = 200;

/** No wildcard covers these scopes, and they work only while the owner has `enforce`. */
export const RULE_SCOPES = ['rules:deploy', 'rules:preview'] as const;
export type RuleScope = (typeof RULE_SCOPES)[number];

/** The scopes that include this one. Whoever may deploy may also preview. */
export function scopesIncluding(scope: RuleScope): readonly RuleScope[] {
  return scope === 'rules:preview' ? RULE_SCOPES : [scope];
}

export const tokenPacks = z
  .array(z.string().regex(PACK_NAME_FORM, 'expected a pack name, such as shop'))
  .min(1, 'Name at least one pack, or omit the list to allow all.')
  .max(PACKS_MAX, `At most ${PACKS_MAX} packs.`);

export const newToken = z.strictObject({
  name: z.string().trim().min(1, 'Enter a token name.').max(64),
  /** `nodes:read`, `nodes:write`, `*:read` …; see `tokens.scopes`. */
  scopes: z.array(z.string().min(1).max(64)).min(1, 'Select at least one scope.').max(SCOPES_MAX),
  /** The only packs that the token may change. They need not exist yet. Default: all. */
  packs: tokenPacks.optional(),
  /** A second user must approve each of its deployments. */
  needsApproval: z.boolean().optional(),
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
  /** The packs that it is limited to; empty for all. */
  readonly packs: readonly string[];
  /** A second user must approve each of its deployments. */
  readonly needsApproval: boolean;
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
