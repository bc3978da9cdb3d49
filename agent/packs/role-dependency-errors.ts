import { readRole } from '@/common/monitoring/read-role';
import { cycleOf, cycleText, type RoleNeeds } from '@/common/monitoring/role-cycle';
import type { Pack, PackError, PackFile } from './pack-tree';

/** The dependencies of each enabled role. */
export function needsOf(packs: readonly Pack[]): RoleNeeds {
  const files = packs.flatMap((pack) => pack.files.roles.filter(({ enabled }) => enabled));
  return new Map(files.map((file) => [idOf(file), readNeeds(file)]));
}

/** One error for each role in a dependency cycle. */
export function dependencyErrors(packs: readonly Pack[]): readonly PackError[] {
  const needs = needsOf(packs);
  return packs.flatMap(({ files }) =>
    files.roles.flatMap((file) => {
      const circle = cycleOf(idOf(file), needs);
      if (!file.enabled || circle === undefined) return [];
      const { pack, level, path } = file;
      const message = `${file.at(['needs'])}: needs: ${cycleText(circle)}: remove one of these dependencies.`;
      return [{ pack, level, path, message }];
    }),
  );
}

function readNeeds(file: PackFile): readonly string[] {
  const read = readRole(file);
  return 'problem' in read ? [] : read.needs;
}

function idOf({ pack, name }: PackFile): string {
  return `${pack}.${name}`;
}
