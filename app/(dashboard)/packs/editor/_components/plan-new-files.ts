import { PACK_NAME_FORM } from '@/common/base/pack';
import { ORIGINAL_MANIFESTS, TODAYS_MANIFESTS } from '@/common/packs/pack-file-role';
import { type PackFileText, packFilePath } from '@/common/packs/pack-revision';
import { type StarterKind, starterFiles, starterManifest } from '@/common/packs/pack-starters';

/** `empty` is a file at any path. */
export type NewKind = StarterKind | 'empty';

export interface NewFileInput {
  readonly kind: NewKind;
  readonly pack: string;
  /** For an empty file, its path in the pack. */
  readonly name: string;
}

export type NewFilePlan =
  | { readonly files: readonly PackFileText[] }
  | { readonly field: 'pack' | 'name'; readonly error: string };

const NAME_HELP = 'Use lower-case letters, digits and hyphens, and start with a letter.';

/**
 * The files to create, with the manifest if the pack is new.
 * @param existing the deployed, drafted and inherited paths
 */
export function planNewFiles(input: NewFileInput, existing: ReadonlySet<string>): NewFilePlan {
  const { kind, pack, name } = input;
  if (!PACK_NAME_FORM.test(pack)) return { field: 'pack', error: NAME_HELP };
  const hasManifest = [...TODAYS_MANIFESTS, ...ORIGINAL_MANIFESTS].some((file) =>
    existing.has(`${pack}/${file}`),
  );
  if (kind === 'pack' && hasManifest) return { field: 'pack', error: 'This pack already exists.' };
  const files =
    kind === 'empty' ? [{ path: `${pack}/${name}`, text: '' }] : starterFiles(kind, pack, name);
  const error = nameError(input, files, existing);
  if (error !== undefined) return { field: 'name', error };
  const manifest = starterManifest(pack);
  const needsManifest = !hasManifest && files.every(({ path }) => path !== manifest.path);
  return { files: needsManifest ? [...files, manifest] : files };
}

function nameError(
  { kind, name }: NewFileInput,
  files: readonly PackFileText[],
  existing: ReadonlySet<string>,
): string | undefined {
  if (kind !== 'empty' && kind !== 'pack' && !PACK_NAME_FORM.test(name)) return NAME_HELP;
  if (files.some(({ path }) => !packFilePath.safeParse(path).success))
    return 'Enter the path of a .yaml, .tpl or .md file, such as watches/cron.yaml. Code cannot be deployed.';
  const taken = files.find(({ path }) => existing.has(path));
  return taken && `${taken.path} already exists. Choose another name, or open it in the file list.`;
}

/** A pasted path such as `packs/shop/roles/web.yaml` names its own pack. */
export function withPastedPath(input: NewFileInput): NewFileInput {
  const [, pack, name] = /^(?:.*\/)?packs\/([^/]+)\/(.+)$/.exec(input.name) ?? [];
  if (input.kind !== 'empty') return input;
  if (pack !== undefined && name !== undefined) return { ...input, pack, name };
  const prefix = `${input.pack}/`;
  return input.name.startsWith(prefix)
    ? { ...input, name: input.name.slice(prefix.length) }
    : input;
}
