import type { PackTree } from '@/agent/packs/pack-tree';
import { errorOf } from '@/agent/packs/with-location';
import type { Language } from '@/common/expression/parser';
import type { KnownNodes } from './cluster-values';
import { compileGenerator } from './compile-generator';

const NOBODY: KnownNodes = { members: () => [], nodeId: '' };

/** Generators whose template is missing or cannot be read: they would write nothing. */
export function templateErrors({ packs }: Pick<PackTree, 'packs'>, language: Language): string[] {
  return packs.flatMap((pack) =>
    pack.files.generators
      .filter(({ enabled }) => enabled)
      .flatMap((file) => errorOf(() => compileGenerator(file, pack, language, NOBODY)) ?? []),
  );
}
