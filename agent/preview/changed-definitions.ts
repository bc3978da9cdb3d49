import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import type { PackFileKind } from '@/common/base/pack';

export interface Definition {
  readonly pack: Pack;
  readonly file: PackFile;
  /** Everything that determines the result, except the data. */
  readonly text: string;
}

interface ChangedDefinition {
  readonly id: string;
  readonly was: Definition | undefined;
  readonly will: Definition | undefined;
}

/** The enabled definitions of a kind whose file or parameters differ. */
export function changedDefinitions(
  kind: PackFileKind,
  before: readonly Pack[],
  after: readonly Pack[],
): ChangedDefinition[] {
  const [present, drafted] = [definitionsOf(kind, before), definitionsOf(kind, after)];
  return [...new Set([...present.keys(), ...drafted.keys()])]
    .map((id) => ({ id, was: present.get(id), will: drafted.get(id) }))
    .filter(({ was, will }) => was?.text !== will?.text);
}

function definitionsOf(kind: PackFileKind, packs: readonly Pack[]): Map<string, Definition> {
  return new Map(
    packs.flatMap((pack) => {
      const parameters = pack.parameters.map(({ name, value }) => [name, value]);
      return pack.files[kind]
        .filter(({ enabled }) => enabled)
        .map((file) => {
          const text = JSON.stringify([file.root, file.document, parameters]);
          return [`${file.pack}.${file.name}`, { pack, file, text }] as const;
        });
    }),
  );
}
