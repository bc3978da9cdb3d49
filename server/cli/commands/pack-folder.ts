import { AppError } from '@/common/base/errors';
import { readPackFolder } from '@/common/node/pack-folder';
import { roleOf } from '@/common/packs/pack-file-role';
import type {
  FileDifference,
  PackDraft,
  PackFileText,
  PackSource,
  TextDifference,
} from '@/common/packs/pack-revision';
import { SECRET_PLACEHOLDER } from '@/common/packs/parameters/pack-secret';
import type { ConsoleClient } from '@/server/api/console/console-client';
import type { CliOutput } from '../cli-output';
import { pulledPaths } from './pull-record';

export interface PlannedFile extends Pick<FileDifference, 'path' | 'change'> {
  /** The change discards an edit that was made on the server. */
  readonly isServerEdit?: boolean;
}

/** What a push of a folder does. Its preview shows the same plan. */
export interface PushPlan {
  readonly draft: PackDraft & { readonly codeFiles: string[] };
  readonly files: readonly PlannedFile[];
  /** The deployed texts, by path. */
  readonly present: ReadonlyMap<string, string>;
  /** The paths that the folder has pulled in their deployed versions. */
  readonly pulled?: ReadonlySet<string>;
  /** There is nothing to push. */
  readonly isDeployed?: true;
}

/**
 * The changes that make a scope match a directory exactly. Prints a notice about node-local files,
 * such as collectors.
 * @throws {AppError} CONFLICT if nothing differs, unless `allowsDeployed`;
 *   INVALID for a definition that cannot be pushed
 */
export async function planPush(
  { api, out }: { readonly api: ConsoleClient['api']; readonly out?: CliOutput },
  folder: string,
  scope: string,
  allowsDeployed = false,
): Promise<PushPlan> {
  const { revision: base, files: stored, ...sources } = await api.packs.files.query({ scope });
  const { files: wanted, skipped, codeFiles } = readPackFolder(folder);
  if (out !== undefined) printNotices(out, wanted, skipped);
  const present = new Map(stored.map(({ path, text }) => [path, text]));
  const texts = new Map(wanted.map(({ path, text }) => [path, text]));
  const changes = [
    ...wanted.filter(({ path, text }) => present.get(path) !== text),
    ...stored.filter(({ path }) => !texts.has(path)).map(({ path }) => ({ path, text: null })),
  ];
  const isSame =
    allowsDeployed && (await differOnlyByMasks(api, { scope, base, changes }, present));
  if (changes.length === 0 || isSame) {
    // After a restore, nodes that run a lost revision need the same files under a higher number.
    const nodes = await api.packs.nodes.query({ scope });
    const settled = allowsDeployed ? ['applied', 'partial'] : ['applied'];
    if (nodes.every(({ status, revision }) => settled.includes(status) || revision < base)) {
      if (allowsDeployed)
        return {
          draft: { scope, base, changes: [], codeFiles },
          present,
          files: [],
          isDeployed: true,
        };
      throw new AppError('CONFLICT', `${folder} is already deployed.`);
    }
  }
  // Revision 0 is empty, so before the first push of a folder every file is a server edit.
  const edits = await serverEdits(api, { scope, base }, sources);
  const pulled = pulledPaths(folder, stored);
  // After a push, a pulled file that is missing or back at its pushed version suggests a checkout.
  const isReverted = ({ path, before, sourced }: ServerEdit): boolean =>
    sourced > 0 && (texts.get(path) ?? before) === before;
  const edited = new Set(
    edits.filter((edit) => !pulled.has(edit.path) || isReverted(edit)).map(({ path }) => path),
  );
  const files = changes.map(
    ({ path, text }): PlannedFile => ({
      path,
      change: text === null ? 'removed' : present.has(path) ? 'changed' : 'added',
      isServerEdit: edited.has(path),
    }),
  );
  return { draft: { scope, base, changes, codeFiles }, present, files, pulled };
}

interface ServerEdit extends TextDifference {
  /** The revision that last matched a folder, for this file's pack. */
  readonly sourced: number;
}

/** A limited token receives `packSources`, because each of its packs may have its own last push. */
async function serverEdits(
  api: ConsoleClient['api'],
  { scope, base }: Pick<PackDraft, 'scope' | 'base'>,
  {
    sourced: ofAll,
    packSources,
  }: { readonly sourced: number; readonly packSources?: readonly PackSource[] | undefined },
): Promise<ServerEdit[]> {
  const sourcedOf = (path: string): number =>
    packSources?.find(({ pack }) => path.startsWith(`${pack}/`))?.sourced ?? ofAll;
  const edits: ServerEdit[] = [];
  for (const sourced of new Set(packSources?.map((each) => each.sourced) ?? [ofAll])) {
    const differences = await api.packs.differences.query({ scope, from: sourced, to: base });
    const own = differences.filter(({ path }) => sourcedOf(path) === sourced);
    edits.push(...own.map((edit) => ({ ...edit, sourced })));
  }
  return edits;
}

function printNotices(
  out: CliOutput,
  wanted: readonly PackFileText[],
  skipped: readonly string[],
): void {
  if (skipped.length > 0) {
    out.line(
      `Skipped, because only definitions and text files can be pushed: ${skipped.join(', ')}.`,
    );
  }
  for (const { path } of wanted) {
    if (roleOf(path.slice(path.indexOf('/') + 1)).is === 'not-loaded')
      out.line(`Warning: ${path}: not loaded. Move it to a folder such as checks or compliance.`);
  }
}

/** A file that holds a secret never equals the server's copy, which has a placeholder. */
async function differOnlyByMasks(
  api: ConsoleClient['api'],
  draft: PackDraft,
  present: PushPlan['present'],
): Promise<boolean> {
  const { changes } = draft;
  if (
    changes.length === 0 ||
    changes.some(({ path }) => !present.get(path)?.match(SECRET_PLACEHOLDER))
  )
    return false;
  return (await api.packs.mask.mutate(draft)).every(({ path, text }) => present.get(path) === text);
}

const VERBS = { added: 'add', changed: 'overwrite', removed: 'remove' } as const;

export function fileLines(files: readonly PlannedFile[]): string[] {
  return files.map(({ path, change, isServerEdit }) => {
    const edit = change === 'added' ? 'removed on the server' : 'edited on the server';
    return `${VERBS[change]} ${path}${isServerEdit ? ` (${edit})` : ''}`;
  });
}

/** Why a push without `--replace` is refused; undefined if it is not. */
export function replaceRefusal({ draft, files, pulled }: PushPlan): string | undefined {
  const edited = files.filter(({ isServerEdit }) => isServerEdit).map(({ path }) => path);
  if (edited.length === 0) return undefined;
  const unseen = edited.filter((path) => !pulled?.has(path));
  if (unseen.length === 0)
    return `The folder removes or reverts edits that you pulled from the server: ${edited.join(', ')}. If you intend this, push with --replace; it discards nothing else. If a checkout undid your pull, restore these files first.`;
  return `Edited on the server since the last push of a folder: ${unseen.join(', ')}. Download the edits with "opsbro packs pull${scopeFlag(draft.scope)} FOLDER", which saves your changed files in FOLDER/.replaced. Then reapply your changes and deletions, and push again. To discard the edits on the server instead, push with --replace.`;
}

export function scopeFlag(scope: string): string {
  return scope === 'global' ? '' : ` --scope ${scope}`;
}
