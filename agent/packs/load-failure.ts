import type { PackFileKind } from '@/common/base/pack';
import { roleOf } from '@/common/packs/pack-file-role';
import type { PackError, PackTree } from './pack-tree';

/** The error that keeps a definition such as `linux.memory` from loading, if any. */
export type LoadFailureOf = (id: string) => PackError | undefined;

export const NO_LOAD_FAILURE: LoadFailureOf = () => undefined;

/** Distinguishes definitions that fail to load from those that an operator removed or disabled. */
export function loadFailures(
  { packs, faults }: Pick<PackTree, 'packs' | 'faults'>,
  kind: PackFileKind,
): LoadFailureOf {
  return (id) => {
    const [packName = ''] = id.split('.', 1);
    const name = id.slice(packName.length + 1);
    const pack = packs.find((one) => one.name === packName);
    if (pack?.files[kind].some((file) => file.name === name)) return undefined;
    const concernsIt = ({ path }: PackError): boolean =>
      pack?.directories.some((directory) => {
        if (!path.startsWith(directory.path)) return false;
        const role = roleOf(path.slice(directory.path.length + 1).replaceAll('\\', '/'));
        const isItsFile = role.is === 'definition' && role.kind === kind && role.name === name;
        return isItsFile || path === directory.path;
      }) ?? true;
    // A level that cannot be read names no pack.
    return faults.find(
      (fault) => fault.pack === '' || (fault.pack === packName && concernsIt(fault)),
    );
  };
}
