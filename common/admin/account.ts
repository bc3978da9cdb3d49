import { z } from 'zod';
import {
  GRANTS,
  type Grant,
  PASSWORD_LENGTH_MAX,
  PASSWORD_LENGTH_MIN,
  ROLES,
  type Role,
  type User,
} from './user';

const id = z.string().min(1).max(64);
const personName = z.string().trim().min(1, 'Enter your name.').max(64);

/** A new password. The server also rejects weak ones. */
const newPassword = z
  .string()
  .min(PASSWORD_LENGTH_MIN, `At least ${PASSWORD_LENGTH_MIN} characters.`)
  .max(PASSWORD_LENGTH_MAX, `At most ${PASSWORD_LENGTH_MAX} characters.`);

/** When an account expires, in milliseconds since 1970; null for never. */
const expiresMs = z
  .int('Expected the expiry in milliseconds since 1970, or null.')
  .max(Date.UTC(9999, 0), 'The expiry must be before the year 9999.')
  .nullable()
  .optional();

export const userTarget = z.strictObject({ userId: id });
export const sessionTarget = z.strictObject({ sessionId: id });
export const accountName = z.strictObject({ name: personName });

export const invitation = z.strictObject({
  name: z.string().trim().min(1, 'Enter a name.').max(64),
  email: z.email('Enter a valid email address.').max(254),
  role: z.enum(ROLES),
  expiresMs,
});
export type Invitation = z.infer<typeof invitation>;

export const userEdit = z.strictObject({
  userId: id,
  role: z.enum(ROLES),
  grants: z.array(z.enum(GRANTS)).max(GRANTS.length),
  disabled: z.boolean(),
  /** Unchanged if omitted. */
  expiresMs,
});
export type UserEdit = z.infer<typeof userEdit>;

const linkCode = z.string().min(1).max(128);
export const linkRequest = z.strictObject({ code: linkCode });

/** The form submitted from an invitation or reset link. */
export const linkResponse = z.strictObject({
  code: linkCode,
  name: personName,
  password: newPassword,
});
export type LinkResponse = z.infer<typeof linkResponse>;

/** Reauthentication: the password, and a second-factor code if enabled. */
export const identityProof = z.strictObject({
  password: z.string().min(1).max(PASSWORD_LENGTH_MAX),
  code: z
    .string()
    .regex(/^\d{6}$/, 'Enter a six-digit code.')
    .optional(),
});
export type IdentityProof = z.infer<typeof identityProof>;

/** A user account as shown to admins. */
export interface UserRow {
  readonly id: string;
  readonly name: string;
  readonly email: string;
  readonly role: Role;
  readonly grants: readonly Grant[];
  readonly disabled: boolean;
  /** From then on, the user's sessions, tokens and sign-ins are refused. Null for never. */
  readonly expiresMs: number | null;
  readonly twoFactor: boolean;
  readonly createdMs: number;
  /** Null if the user has never signed in. */
  readonly lastSignInMs: number | null;
  /** Number of active sessions. */
  readonly sessions: number;
}

export function hasExpired({ expiresMs }: Pick<UserRow, 'expiresMs'>, nowMs: number): boolean {
  return expiresMs !== null && expiresMs <= nowMs;
}

/** The caller's account. */
export interface AccountDetail {
  readonly user: User;
  readonly twoFactor: boolean;
  /** False for users who only use single sign-on. */
  readonly hasPassword: boolean;
  /** An identity of the OIDC provider is linked to the account. */
  readonly hasSingleSignOn: boolean;
  /** When the password was last confirmed; 0 for tokens and the console. */
  readonly provenMs: number;
  /** Empty for tokens and the console. */
  readonly sessionId: string;
}

/** A browser session. */
export interface SessionRow {
  readonly id: string;
  readonly current: boolean;
  readonly address: string;
  readonly userAgent: string;
  readonly createdMs: number;
  readonly lastSeenMs: number;
  readonly expiresMs: number;
  readonly provenMs: number;
}

/** A single-use link for setting a password, shown once. */
export interface OneTimeLink {
  readonly link: string;
  readonly expiresMs: number;
}
