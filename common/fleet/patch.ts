import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { buildVersion } from './agent-build';

export const PATCH_LIMITS = {
  /** Named packages in one run. */
  packages: 200,
  /** Packages listed in one result. */
  listed: 1_000,
  /** The end of a job's output that is kept. */
  outputLength: 16_384,
  messageLength: 1_024,
} as const;

/** Cannot look like an option, a path or a pattern. The host also requires an installed package. */
export const packageName = z
  .string()
  .regex(/^[A-Za-z0-9][\w.+-]{0,127}$/, 'expected a package name such as openssl');

export const updateSelection = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('security') }),
  z.strictObject({ kind: z.literal('all') }),
  z.strictObject({
    kind: z.literal('packages'),
    packages: z.array(packageName).min(1).max(PATCH_LIMITS.packages),
  }),
]);

export type UpdateSelection = z.infer<typeof updateSelection>;

const id = z.string().regex(/^[0-9a-z-]{1,64}$/);

/** Check IDs, roles or generators, or all of a pack: `linux.cpu`, `linux.*`. */
export const ignoredNames = z
  .array(
    z
      .string()
      .max(200)
      .regex(/^[\w-]+\.(\*|[\w.-]+)$/, 'expected a name such as linux.cpu, or linux.*'),
  )
  .max(100);

export function isIgnored(name: string, ignored: readonly string[]): boolean {
  return ignored.some((one) =>
    one.endsWith('*') ? name.startsWith(one.slice(0, -1)) : one === name,
  );
}

/** One step of a host's turn. Repeating a step has no effect. */
const patchStep = z.discriminatedUnion('do', [
  /** Refreshes the package lists and downloads the updates. */
  z.strictObject({ do: z.literal('download'), job: id, updates: updateSelection }),
  /** Records the host's health and, if `drain` is set, leaves DNS and generated files. */
  z.strictObject({ do: z.literal('begin'), drain: z.boolean() }),
  z.strictObject({
    do: z.literal('install'),
    job: id,
    updates: updateSelection,
    /** Also restarts the services that use replaced files. Needs the `patch-restart` capability. */
    restart: z.literal(true).exactOptional(),
  }),
  z.strictObject({ do: z.literal('upgrade-agent'), job: id, version: buildVersion }),
  /** Has no effect in another boot. */
  z.strictObject({ do: z.literal('reboot'), job: id, bootId: machineText(64) }),
  /** Ends the drain, but keeps the turn and its health baseline. See `isDraining` of the status. */
  z.strictObject({ do: z.literal('rejoin') }),
  z.strictObject({ do: z.literal('end') }),
]);

export type PatchStep = z.infer<typeof patchStep>;

export const patchTask = z.strictObject({ kind: z.literal('patch'), turn: id, step: patchStep });

export type PatchTask = z.infer<typeof patchTask>;

const packageChange = z.object({
  name: machineText(200, 1),
  /** Empty for a new dependency. */
  from: machineText(200),
  to: machineText(200),
});

export type PackageChange = z.infer<typeof packageChange>;

/** A selected update that was not installed, or a repository whose updates cannot be selected. */
const unappliedUpdate = z.object({ name: machineText(200, 1), reason: machineText(400) });

export type UnappliedUpdate = z.infer<typeof unappliedUpdate>;

/** A service or program that still uses a file that an update replaced. */
const staleProgram = z.object({
  name: machineText(200, 1),
  /** False if only a reboot or an operator can restart it. */
  isRestartable: z.boolean(),
});

export type StaleProgram = z.infer<typeof staleProgram>;

/** The output of `opsbro patch apply --json`. */
export const updateResult = z.object({
  /** `current`: nothing to do. `downloaded`: `packages` are ready to install. */
  outcome: z.enum(['updated', 'current', 'downloaded', 'failed']),
  message: machineText(PATCH_LIMITS.messageLength),
  packages: z.array(packageChange).max(PATCH_LIMITS.listed),
  /** Named packages that are not installed. */
  absent: z.array(packageName).max(PATCH_LIMITS.packages).exactOptional(),
  /** Agents before 0.3.0 omit this and the next two fields. */
  unapplied: z.array(unappliedUpdate).max(PATCH_LIMITS.packages).exactOptional(),
  /** At the end of the job. */
  stale: z.array(staleProgram).max(PATCH_LIMITS.packages).exactOptional(),
  /** The services that the job restarted. */
  restarted: z.array(machineText(200, 1)).max(PATCH_LIMITS.packages).exactOptional(),
  /** Why the host needs a reboot. */
  rebootReasons: z.array(machineText(200)).max(20),
});

export type UpdateResult = z.infer<typeof updateResult>;

const patchJob = z.object({
  id,
  /** Null while it runs. */
  result: updateResult.nullable(),
  output: machineText(PATCH_LIMITS.outputLength),
});

export type PatchJob = z.infer<typeof patchJob>;

const refusal = machineText(PATCH_LIMITS.messageLength);

const hostHealth = z.object({
  /** What is worse than before the turn. */
  problems: z.array(machineText(400)).max(20),
  /** How long fresh results have shown no problem. */
  healthyMs: z.number().min(0),
  /** By its check `linux.reboot-required`. Agents before 0.3.0 omit this. */
  needsReboot: z.boolean().exactOptional(),
});

export type HostHealth = z.infer<typeof hostHealth>;

/** The response to a `patch-status` request. */
export const patchStatus = z.object({
  /** Why the host refuses each action; empty if it is allowed. */
  refusals: z.object({ install: refusal, reboot: refusal, upgrade: refusal }),
  /** The public keys whose agent builds it accepts. */
  upgradeKeys: z.array(machineText(64)).max(256),
  /** Why changes are paused on the host, or empty. */
  pause: refusal,
  bootId: machineText(64),
  version: machineText(64),
  isGossiping: z.boolean(),
  /** Agents before 0.3.0 omit this, and refuse the step `rejoin`. */
  isDraining: z.boolean().exactOptional(),
  turn: z.object({ id, job: patchJob.nullable() }).nullable(),
  /** Null unless it was requested and is known. */
  health: hostHealth.nullable(),
});

export type PatchStatus = z.infer<typeof patchStatus>;

/** Marks a draining member in gossip metadata, whose fields are fixed by the protocol. */
export const DRAINING_GROUP = 'opsbro::draining';

/**
 * Marks a member that is drained while a rule interrupts its service. It leaves DNS and
 * `service_members`, but stays in `ok_nodes`, with which packs have always built access lists.
 */
export const CHANGING_GROUP = 'opsbro::changing';

/** Whether a member with these groups is out of its services. */
export function isDrained(groups: readonly string[]): boolean {
  return groups.includes(DRAINING_GROUP) || groups.includes(CHANGING_GROUP);
}

/**
 * Omits draining members, unless no other member would remain.
 * @param isNeeded also keeps a draining member that the others cannot replace
 */
export function withoutDraining<Member>(
  members: readonly Member[],
  groupsOf: (member: Member) => readonly string[],
  isNeeded: (drained: Member, serving: readonly Member[]) => boolean = () => false,
): readonly Member[] {
  const isServing = (member: Member) => !groupsOf(member).includes(DRAINING_GROUP);
  const serving = members.filter(isServing);
  if (serving.length === 0) return members;
  return members.filter((member) => isServing(member) || isNeeded(member, serving));
}

/** The selection that command-line options describe; undefined unless they name exactly one. */
export function selectionOf(given: {
  readonly security: boolean;
  readonly all: boolean;
  readonly packages: readonly string[];
}): UpdateSelection | undefined {
  const { security, all, packages } = given;
  if ([security, all, packages.length > 0].filter(Boolean).length !== 1) return undefined;
  if (packages.length > 0) return { kind: 'packages', packages: [...packages] };
  return { kind: security ? 'security' : 'all' };
}
