import { LineCounter } from 'yaml';
import { grouped } from '@/common/base/grouped';
import type { PackFileKind } from '@/common/base/pack';
import { parseYaml } from '@/common/base/parse-yaml';
import { coerceBoolean } from '@/common/base/typed-values';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import {
  ORIGINAL_MANIFESTS,
  type PackFileRole,
  roleOf,
  TODAYS_MANIFESTS,
} from '@/common/packs/pack-file-role';

type Mapping = Readonly<Record<string, unknown>>;

export interface StackFile {
  readonly pack: string;
  readonly role: PackFileRole;
  /** 0 for a built-in file. */
  readonly level: number;
  readonly text: string;
  /** Its directory's manifest at this level has the original's format; undefined without one. */
  readonly isOriginal: boolean | undefined;
}

/** The version of a definition that nodes use. */
export interface Definition {
  readonly id: string;
  readonly pack: string;
  readonly name: string;
  readonly isBuiltIn: boolean;
  /** The top-level key of the original's format. */
  readonly root: string | undefined;
  readonly document: Mapping;
  /** Changes whenever its behaviour can. */
  readonly version: unknown;
}

const ROOT_KEYS = /^(?:detector|check|service|role|compliance|installor|generator)$/;

/** Parsed files by level, so that the built-in level is parsed once. */
const parsed = new WeakMap<PackTexts, Map<string, unknown>>();

/** The built-in and deployed files of one zone, merged as an agent merges them. */
export class PackStack {
  readonly #levels: readonly PackTexts[];
  readonly #packs: ReadonlyMap<string, readonly StackFile[]>;
  readonly #definitions = new Map<PackFileKind, readonly Definition[]>();

  /** @param levels lowest precedence first */
  constructor(levels: readonly PackTexts[]) {
    this.#levels = levels;
    const names = packNames(levels);
    const files = levels.flatMap((texts, level) =>
      [...texts].map(([path, text]): StackFile => {
        const [directory = '', ...rest] = path.split('/');
        const isOriginal = hasOriginalFormat(texts, directory);
        const pack = names(texts, directory);
        return { pack, role: roleOf(rest.join('/')), level, text, isOriginal };
      }),
    );
    this.#packs = grouped(files, ({ pack }) => pack);
  }

  get packs(): readonly string[] {
    return [...this.#packs.keys()];
  }

  /** Lowest precedence first. */
  files(pack: string, role: PackFileRole['is']): readonly StackFile[] {
    return (this.#packs.get(pack) ?? []).filter((file) => file.role.is === role);
  }

  /** Undefined for invalid YAML. */
  content({ pack, level, text, isOriginal }: StackFile): unknown {
    const isOld = isOriginal ?? this.files(pack, 'manifest').at(-1)?.isOriginal;
    const texts = this.#levels[level] ?? new Map();
    const known = parsed.get(texts) ?? new Map<string, unknown>();
    parsed.set(texts, known);
    const key = `${isOld} ${text}`;
    if (!known.has(key)) known.set(key, contentOf(text, isOld === true));
    return known.get(key);
  }

  /** The enabled ones. If one level has several files of a name, each of them counts. */
  definitions(kind: PackFileKind): readonly Definition[] {
    const known = this.#definitions.get(kind) ?? this.packs.flatMap((pack) => this.#of(pack, kind));
    this.#definitions.set(kind, known);
    return known;
  }

  #of(pack: string, kind: PackFileKind): Definition[] {
    const versions = this.files(pack, 'definition').flatMap((file) => {
      const { role, level } = file;
      const content = role.is === 'definition' && role.kind === kind && this.content(file);
      return content && 'name' in role ? [{ name: role.name, level, ...versionOf(content) }] : [];
    });
    return [...grouped(versions, ({ name }) => name)].flatMap(([name, own]) => {
      const switches = [...new Set(highest(own).map(({ isEnabled }) => isEnabled))];
      if (!switches.includes(true)) return [];
      return highest(own.filter(({ isSwitch }) => !isSwitch)).map(({ level, root, document }) => {
        const version = [switches, root, { ...document, summary: undefined }];
        const isBuiltIn = level === 0;
        return { id: `${pack}.${name}`, pack, name, isBuiltIn, root, document, version };
      });
    });
  }
}

/** @param entries lowest precedence first */
export function highest<Entry extends { readonly level: number }>(
  entries: readonly Entry[],
): Entry[] {
  return entries.filter(({ level }) => level === entries.at(-1)?.level);
}

function versionOf(content: unknown) {
  const [key = '', ...others] = Object.keys(Object(content));
  const root = others.length === 0 && ROOT_KEYS.test(key) ? key : undefined;
  const whole: Mapping = Object(root === undefined ? content : Object(content)[root]);
  const { enabled = true, ...document } = whole;
  const isSwitch = 'enabled' in whole && Object.keys(document).length === 0;
  return { root, document, isSwitch, isEnabled: coerceBoolean(enabled) !== false };
}

function hasOriginalFormat(texts: PackTexts, directory: string): boolean | undefined {
  const has = (name: string): boolean => texts.has(`${directory}/${name}`);
  if (TODAYS_MANIFESTS.some(has)) return false;
  return ORIGINAL_MANIFESTS.some(has) || undefined;
}

/** In the original's format, the manifest names the pack, and several directories can share one. */
function packNames(levels: readonly PackTexts[]): (texts: PackTexts, directory: string) => string {
  const declared = new Map(levels.map((texts) => [texts, declaredNames(texts)]));
  const all = [...declared.values()].flatMap((names) => [...names]);
  const names = new Set(all.map(([, name]) => name));
  const lastNames = new Map(all);
  return (texts, directory) =>
    declared.get(texts)?.get(directory) ??
    (names.has(directory) ? directory : (lastNames.get(directory) ?? directory));
}

function declaredNames(texts: PackTexts): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const [path, text] of texts) {
    const [directory = '', file = ''] = path.split('/');
    if (TODAYS_MANIFESTS.includes(file)) names.set(directory, directory);
    else if (ORIGINAL_MANIFESTS.includes(file) && hasOriginalFormat(texts, directory))
      names.set(directory, String(Object(contentOf(text, true)).name ?? directory));
  }
  return names;
}

function contentOf(text: string, isOriginal: boolean): unknown {
  const document = parseYaml(text, new LineCounter(), isOriginal ? '1.1' : '1.2');
  try {
    return document.errors.length > 0 ? undefined : document.toJS({ maxAliasCount: 100 });
  } catch {
    return undefined;
  }
}
