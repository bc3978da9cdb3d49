import type { CommandChange } from '../../planning/change';
import type { PackageManager } from './package-managers';

export const PACKAGE_COMMAND_MS = 600_000;

export type PackageAction = 'install' | 'upgrade' | 'downgrade' | 'remove';

export interface PackageRequest {
  readonly action: PackageAction;
  readonly packages: readonly string[];
  readonly version: string | undefined;
  /** Other packages that may be removed. */
  readonly allowed: readonly string[];
}

/** One transaction for all packages; `undefined` if the manager cannot change the running system. */
export function packageCommand(
  manager: PackageManager,
  { action, packages, version, allowed }: PackageRequest,
): CommandChange | undefined {
  const { name, simulator, okCodes = [], versionSeparator = '=' } = manager;
  // `zypper update` accepts no version.
  const base = manager[name === 'zypper' && action === 'upgrade' && version ? 'install' : action];
  if (base === undefined) return undefined;
  const targets = packages.map((each) => (version ? `${each}${versionSeparator}${version}` : each));
  const removable = action === 'remove' ? [...packages, ...allowed] : allowed;
  const simulation = simulator && {
    manager: name,
    words: [...simulator.words(base, false), ...targets],
    offlineWords: [...simulator.words(base, true), ...targets],
    packages,
    // `apk del` keeps a package that another needs, and always removes unused dependencies.
    removable: name === 'apk' && action === 'remove' ? ('any' as const) : removable,
  };
  return {
    is: 'command',
    object: `package ${packages.join(', ')}`,
    words: [...(manager.limitRemovals?.(base, removable) ?? base), ...targets],
    okCodes,
    mayInterrupt: action === 'remove' ? 'stop' : 'restart',
    timeoutMs: PACKAGE_COMMAND_MS * Math.min(packages.length, 6),
    ...(simulation && { simulation }),
  };
}
