import { isDeepStrictEqual } from 'node:util';
import type { Draft } from '@/agent/packs/pack-store';
import type { PackParameter, PackTree } from '@/agent/packs/pack-tree';

/**
 * The secrets with a value in a file of this host, whose definition a draft may change. Without
 * `secret: true`, a check could print the value, and with another type, an error could.
 * @param isRestricted any change counts, and not only one that leaves the value unprotected
 */
export function redefinedSecrets(
  present: PackTree,
  { tree, faults }: Draft,
  touched: ReadonlySet<string | undefined>,
  isRestricted: boolean,
): string[] {
  return present.packs
    .filter(({ name }) => touched.has(name))
    .flatMap((pack) => {
      const drafted = tree.packs.find(({ name }) => name === pack.name)?.parameters ?? [];
      return pack.parameters
        .filter(({ definition, value }) => definition.secret && value !== '')
        .filter((secret) => {
          const next = drafted.find(({ name }) => name === secret.name);
          if (!isRestricted) return next !== undefined && isRevealed(secret, next, faults);
          return next ? !isDeepStrictEqual(formOf(secret), formOf(next)) : faults.length > 0;
        })
        .map(({ name }) => `${pack.name}.${name}`);
    });
}

function isRevealed(secret: PackParameter, next: PackParameter, faults: Draft['faults']): boolean {
  return !next.definition.secret && (next.value === secret.value || faults.length > 0);
}

function formOf({ definition }: PackParameter): object {
  return { ...definition, default: '', help: '' };
}
