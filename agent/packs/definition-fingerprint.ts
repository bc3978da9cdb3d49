import type { DefinitionFile, Pack } from './pack-tree';

/** A string that changes with the file or its pack's settings. */
export type FingerprintOf = (file: Pick<DefinitionFile, 'pack' | 'document'>) => string;

export function definitionFingerprints(
  packs: readonly Pick<Pack, 'name' | 'parameters'>[],
): FingerprintOf {
  const values = new Map(
    packs.map(({ name, parameters }) => {
      return [name, parameters.map((each) => [each.name, each.spellings ?? each.value])] as const;
    }),
  );
  return ({ pack, document }) => JSON.stringify([document, values.get(pack)]);
}
