import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';

/** These keep an account, and the list of all names, within the size of one document. */
export const ACCOUNT_LIMITS = {
  accounts: 1_000,
  name: 60,
  keys: 200,
  sudo: 50,
  groups: 100,
  cause: 240,
  causes: 20,
} as const;

/**
 * Why a host's accounts may not show everyone who can log in. Older servers and clients know only
 * these codes, so `unreadable` also stands for a setting that was not understood.
 */
export const ACCESS_GAPS = [
  'directory',
  'sudo-directory',
  'keys-command',
  'certificates',
  'network-home',
  'unreadable',
  'too-many',
] as const;
export type AccessGap = (typeof ACCESS_GAPS)[number];

/** As `ssh-keygen -l` prints it. */
export const keyFingerprint = z
  .string()
  .regex(
    /^SHA256:[A-Za-z0-9+/]{43}$/,
    'expected a fingerprint as ssh-keygen -l prints it: SHA256:…',
  );

const accountKey = z.strictObject({
  fingerprint: keyFingerprint,
  type: machineText(64, 1),
  comment: machineText(80),
  /** It has an option that may limit logins, such as `command`, `from` or `cert-authority`. */
  isRestricted: z.boolean(),
  /** Whether it certainly opens a shell. Absent from agents before protocol 15. */
  isUsable: z.boolean().exactOptional(),
});
export type AccountKey = z.infer<typeof accountKey>;

const sudoRight = z.strictObject({
  /** `ALL` or a program, after `!` for an exception. Arguments may hold secrets, and show as `…`. */
  command: machineText(120, 1),
  runAs: machineText(60),
  needsPassword: z.boolean(),
});
export type SudoRight = z.infer<typeof sudoRight>;

const verdict = z.enum(['yes', 'no', 'unknown']);
export type Verdict = z.infer<typeof verdict>;

/** What was not understood, after its file and line if it has one. */
const cause = machineText(ACCOUNT_LIMITS.cause, 1);

const gapCause = z.strictObject({ gap: z.enum(ACCESS_GAPS), text: cause });
export type GapCause = z.infer<typeof gapCause>;

/** A local account that has a login shell, a password, a key or sudo rights. */
export const hostAccount = z.strictObject({
  name: machineText(ACCOUNT_LIMITS.name, 1),
  uid: z.number().int().min(0),
  shell: machineText(120),
  groups: z.array(machineText(60, 1)).max(ACCOUNT_LIMITS.groups),
  password: z.enum(['set', 'locked', 'empty', 'unknown']),
  /** An expired account cannot log in at all, while a locked password leaves its keys working. */
  isExpired: z.boolean(),
  keys: z.array(accountKey).max(ACCOUNT_LIMITS.keys),
  /** In the order of sudoers, where the last match decides. */
  sudo: z.array(sudoRight).max(ACCOUNT_LIMITS.sudo),
  /** Whether it can open a shell over SSH with an unrestricted key, and with a password. */
  keyLogin: verdict,
  passwordLogin: verdict,
  /** Whether it has UID 0, or can run any command as root with sudo. */
  admin: verdict,
  /** What is unknown about this account. */
  gaps: z.array(z.enum(ACCESS_GAPS)),
  /** Why each unknown verdict is unknown. */
  causes: z
    .strictObject({
      keyLogin: cause.exactOptional(),
      passwordLogin: cause.exactOptional(),
      admin: cause.exactOptional(),
    })
    .exactOptional(),
});
export type HostAccount = z.infer<typeof hostAccount>;

export const accountSummary = z.strictObject({
  /** The number of accounts, so that a partly received list is recognised; null until they are read. */
  count: z.number().int().min(0).nullable(),
  /** Includes those of the accounts. */
  gaps: z.array(z.enum(ACCESS_GAPS)),
  /** Absent from agents before protocol 15, which ask neither sshd nor sudo. */
  causes: z.array(gapCause).max(ACCOUNT_LIMITS.causes).optional(),
});

export interface AccountInventory {
  readonly accounts: readonly HostAccount[];
  readonly gaps: readonly AccessGap[];
  readonly causes: readonly GapCause[];
}
