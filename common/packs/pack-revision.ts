import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import type { PackLevel } from '@/common/base/pack';
import { MONITORS_MAX, withoutMonitors } from '@/common/monitoring/monitor-path';
import type { DeletedRules } from './deleted-rules';
import type { PackEdited } from './edits/pack-edit';
import type { NodeConvergence } from './node-convergence';
import { packSecret } from './parameters/pack-secret';
import { rolloutPlan } from './rollout';
import type { NodeService } from './service-health';

/** Per-revision limit, enforced by agents. */
const REVISION_FILES_MAX = 1_500;
/** Monitors are not deployed to agents, so they have their own limit. */
const ALL_FILES_MAX = REVISION_FILES_MAX + MONITORS_MAX;
const REVISION_BYTES_MAX = 4 * 1_048_576;
const PACK_FILE_BYTES_MAX = 262_144;
/** The request size limit, allowing for JSON escapes. */
export const PUSH_BYTES_MAX = 2 * REVISION_BYTES_MAX;
const PATH_LENGTH_MAX = 200;

/**
 * Deployment scope: all nodes (`global`) or a zone (`zone:lyon`). Each has its own revision
 * history.
 */
export const packScope = z
  .string()
  .regex(
    /^(?:global|zone:[a-z0-9][a-z0-9_.:-]{0,63})$/,
    'expected global, or a zone such as zone:lyon',
  );

export const GLOBAL_SCOPE = 'global';

export function scopeOfZone(zone: string): string {
  return `zone:${zone}`;
}

/** Levels that the server owns. */
export type PushedLevel = Extract<PackLevel, 'global' | 'zone'>;

export function levelOfScope(scope: string): PushedLevel {
  return scope === GLOBAL_SCOPE ? 'global' : 'zone';
}

/** A definition file under a pack directory. Excludes code and hidden files. */
const FILE_PATH =
  /^[a-z][a-z0-9-]{0,63}\/(?!(?:collectors|functions|handlers)\/)(?:\w[\w.-]*\/){0,4}\w[\w.-]*\.(?:ya?ml|tpl|md)$/;

/** A file's path in a revision: `linux/checks/memory.yaml`. */
export const packFilePath = z
  .string()
  .max(PATH_LENGTH_MAX)
  .regex(
    FILE_PATH,
    'expected a .yaml, .tpl or .md file in a pack, such as linux/checks/memory.yaml; code cannot be deployed',
  );

/** Content hash: SHA-256 as 64 hexadecimal digits. */
export const textHash = z.string().regex(/^[0-9a-f]{64}$/, 'expected a SHA-256 in hexadecimal');

const revisionFile = z.strictObject({
  path: packFilePath,
  sha256: textHash,
  bytes: z.number().int().min(0).max(PACK_FILE_BYTES_MAX),
});

export type RevisionFile = z.infer<typeof revisionFile>;

/** All files of a revision, by path. */
export const revisionFiles = z.array(revisionFile).superRefine((files, context) => {
  const problem = filesProblem(files);
  if (problem !== undefined) context.addIssue({ code: 'custom', message: problem });
});

function filesProblem(files: readonly RevisionFile[]): string | undefined {
  const deployed = withoutMonitors(files).length;
  if (deployed > REVISION_FILES_MAX) return `expected at most ${REVISION_FILES_MAX} files`;
  if (files.length - deployed > MONITORS_MAX) return `expected at most ${MONITORS_MAX} monitors`;
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  if (bytes > REVISION_BYTES_MAX) {
    return `expected at most ${REVISION_BYTES_MAX} bytes in total, found ${bytes}`;
  }
  const paths = new Set(files.map(({ path }) => path));
  if (paths.size < files.length) return 'duplicate path';
  const conflicting = files.find(({ path }) => foldersOf(path).some((folder) => paths.has(folder)));
  return conflicting && `a parent directory of ${conflicting.path} is also a file`;
}

/** Names the first deployment limit that these files exceed. */
export function sizeProblem(
  files: readonly Pick<RevisionFile, 'path' | 'bytes'>[],
): string | undefined {
  const large = files.find(({ bytes }) => bytes > PACK_FILE_BYTES_MAX);
  if (large !== undefined)
    return `${large.path} has ${large.bytes} bytes; a deployed file can have ${PACK_FILE_BYTES_MAX / 1_024} KiB. Split it.`;
  const deployed = withoutMonitors(files).length;
  if (files.length - deployed > MONITORS_MAX)
    return `Found ${files.length - deployed} monitors; the limit is ${MONITORS_MAX}.`;
  if (deployed > REVISION_FILES_MAX)
    return `Found ${deployed} files; a revision can have ${REVISION_FILES_MAX}.`;
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  return bytes > REVISION_BYTES_MAX
    ? `The files have ${bytes} bytes; a revision can have ${REVISION_BYTES_MAX / 1_048_576} MiB.`
    : undefined;
}

function foldersOf(path: string): string[] {
  const parts = path.split('/');
  return parts.slice(1).map((_, index) => parts.slice(0, index + 1).join('/'));
}

const reason = z.string().trim().min(1, 'Enter a reason for the revision history.').max(500);

/** A file's new content; `null` deletes it. */
export const packFileChange = z.strictObject({
  path: packFilePath,
  text: z
    .string()
    .max(
      PACK_FILE_BYTES_MAX,
      `a deployed file can have ${PACK_FILE_BYTES_MAX / 1_024} KiB; split it`,
    )
    .regex(/^[^\0]*$/, 'text must not contain NUL characters')
    .nullable(),
});

export type PackFileChange = z.infer<typeof packFileChange>;

/** A proposed revision. */
export const packDraft = z.strictObject({
  scope: packScope,
  /** The base revision. A newer one causes a conflict instead of being overwritten. */
  base: z.number().int().min(0),
  changes: z.array(packFileChange).max(2 * ALL_FILES_MAX),
});

export type PackDraft = z.infer<typeof packDraft>;

/** Validation result of a draft. */
export interface PackDraftCheck {
  /** The validating node; null if only the server validated it. */
  readonly by: string | null;
  readonly faults: readonly string[];
  /** Doubtful input that was accepted. Absent if there is none. */
  readonly warnings?: readonly string[];
}

/** The reason code of a conflict with a rollout that changes none of a limited token's packs. */
export const OTHER_PACKS_ROLLOUT = 'other-packs-rollout';

/** Where a pack's edits on the server begin. */
export interface PackSource {
  readonly pack: string;
  /** The revision in which the pack last matched a pushed folder; 0 for none. */
  readonly sourced: number;
}

export interface PushedRevision {
  readonly revision: number;
  /** With `skipUnchangedSecrets`: there was nothing to deploy, and `revision` is the newest one. */
  readonly isUnchanged?: true;
  /** Absent unless it deletes an enforced rule that leaves something on the hosts. */
  readonly deletedRules?: readonly DeletedRules[];
  /** Doubtful input that was accepted. Absent if there is none. */
  readonly warnings?: readonly string[];
}

/** A draft with the options of its validation, which nodes do not receive. */
export const validatedDraft = packDraft.extend({
  /** Collectors and functions that are installed on the hosts, such as `shop/collectors/orders.mjs`. */
  codeFiles: z.array(machineText(1_000, 1)).max(ALL_FILES_MAX).optional(),
  /** Check only the syntax, for definitions that exist only on hosts which the server does not know. */
  skipValidation: z.boolean().optional(),
});

export type ValidatedDraft = z.infer<typeof validatedDraft>;

export const packPush = validatedDraft.extend({
  reason,
  /** Files that are now up to date with the built-in version; see `packs.edit`. */
  follows: z.array(packFilePath).max(REVISION_FILES_MAX).default([]),
  /**
   * The source folder's label, such as `a1b2c3d4e5f6 of our-packs`. Later edits are tracked against
   * it.
   */
  source: machineText(200, 1).optional(),
  /** Deploy in waves. Default: all nodes at once. */
  rollout: rolloutPlan.optional(),
  /** Refuses, instead of warning, if no administrator could log in to a node afterwards. */
  refuseSshLockout: z.boolean().optional(),
  /** Secrets to store at once, for the targets of the new revision. */
  secrets: z.array(packSecret).max(200).optional(),
  /**
   * Secrets that each node receives with this revision, and that its rollback reverts. The push
   * must have the scope `global`. Its `changes` may be empty.
   */
  stagedSecrets: z.array(packSecret).max(200).optional(),
  /**
   * Ignores the `stagedSecrets` that are already stored with the same value and destinations. If no
   * file changes either, no revision is added. Needs the same rights as deploying rules.
   */
  skipUnchangedSecrets: z.boolean().optional(),
});

export type PackPush = z.infer<typeof packPush>;

/** A computed edit, ready to review and deploy. */
export interface PackEditDraft extends PackEdited {
  readonly scope: string;
  readonly base: number;
  /** Whether the changes can modify hosts, and so should be deployed in waves. */
  readonly modifiesHosts: boolean;
  /** The current file contents, by path. */
  readonly before: Readonly<Record<string, string>>;
}

/** The changes that undo a revision. */
export interface PackUndoDraft extends PackEditDraft {
  /** An approval or a freeze applies, so it must be pushed with a rollout. */
  readonly needsRollout: boolean;
}

/** A pack as the catalogue lists it. */
export interface CatalogueRow {
  readonly name: string;
  readonly summary: string;
  /** The built-in version; empty for a custom pack. */
  readonly version: string;
  /** Number of nodes that have loaded it. */
  readonly nodes: number;
  /** Number of nodes to which one of its checks, collectors or rules applies. */
  readonly nodesUsing: number;
  /** The server's override levels, lowest first. */
  readonly levels: readonly CatalogueLevel[];
}

export interface CatalogueLevel {
  readonly scope: string;
  readonly files: readonly CatalogueFile[];
}

export interface CatalogueFile {
  readonly path: string;
  /** `own`: not built in. `behind`: the built-in file has changed. `unknown`: not recorded. */
  readonly lineage: 'own' | 'current' | 'behind' | 'unknown';
}

export const packRestore = z.strictObject({
  scope: packScope,
  /** The revision to restore. */
  revision: z.number().int().min(0),
  base: z.number().int().min(0),
  reason,
  rollout: rolloutPlan.optional(),
});

export type PackRestore = z.infer<typeof packRestore>;

/** A revision as the history lists it. */
export interface RevisionRow {
  readonly scope: string;
  readonly number: number;
  readonly author: string;
  readonly reason: string;
  readonly createdMs: number;
  readonly files: number;
  readonly changed: readonly FileDifference[];
}

export interface FileDifference {
  readonly path: string;
  readonly change: 'added' | 'changed' | 'removed';
  /** Hash of the built-in file that it is based on. */
  readonly origin?: string;
}

/** A file and its content. */
export interface PackFileText {
  readonly path: string;
  readonly text: string;
}

/** A file in two revisions; null where it is absent. */
export interface TextDifference extends FileDifference {
  readonly before: string | null;
  readonly after: string | null;
  /** In a rollback: what an older agent does not support. */
  readonly warning?: string;
  /** It names a stored secret instead of a file, and its texts only describe the values. */
  readonly isSecret?: boolean;
}

/** A node's applied and desired revisions. */
export interface PackNodeRow {
  readonly nodeId: string;
  readonly name: string;
  /** 0 for none. */
  readonly revision: number;
  /** The revision that it rejected; 0 for none. */
  readonly refused: number;
  readonly reason: string;
  readonly atMs: number | null;
  /** The revision that it should run. During a rollout, this depends on its wave. */
  readonly desired: number;
  /** `partial`: the revision is active, but the agent does not support some of its settings. */
  readonly status: 'applied' | 'pending' | 'rejected' | 'partial';
  /** What is wrong and how to fix it; empty if nothing is. */
  readonly problem: string;
  readonly isLive: boolean;
  /** Whether its enforced rules and generators are compliant on the newest revision. */
  readonly convergence: NodeConvergence;
  /** The health of its services. Absent from servers before 0.5.0. */
  readonly services?: readonly NodeService[];
}

export function differencesOf(
  before: readonly RevisionFile[],
  after: readonly RevisionFile[],
): FileDifference[] {
  const was = new Map(before.map(({ path, sha256 }) => [path, sha256]));
  const is = new Map(after.map(({ path, sha256 }) => [path, sha256]));
  const paths = [...new Set([...was.keys(), ...is.keys()])].sort();
  return paths.flatMap((path): FileDifference[] => {
    if (was.get(path) === is.get(path)) return [];
    if (!was.has(path)) return [{ path, change: 'added' }];
    return [{ path, change: is.has(path) ? 'changed' : 'removed' }];
  });
}

/** The result of saving a form that writes pack files. */
export interface SavedRevision extends PushedRevision {
  /** Why the change is not active yet, such as a required approval; otherwise empty. */
  readonly pending: string;
}
