/** The names of the packages that a command would change. */
export interface Transaction {
  /** Including upgrades and downgrades. */
  readonly installs: readonly string[];
  readonly removes: readonly string[];
}

/** @returns `undefined` if the simulation failed */
export type ReadTransaction = (output: string, exitCode: number) => Transaction | undefined;

function captures(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, capture = '']) => capture);
}

export const aptTransaction: ReadTransaction = (output, exitCode) =>
  exitCode === 0
    ? {
        installs: captures(output, /^Inst ([^\s:]+)/gm),
        removes: captures(output, /^(?:Remv|Purg) ([^\s:]+)/gm),
      }
    : undefined;

/** The table of yum, dnf and dnf5, which exit with 1 when the transaction is declined. */
export const dnfTransaction: ReadTransaction = (output, exitCode) => {
  if (exitCode !== 0 && !/^Transaction Summary/m.test(output)) return undefined;
  const rows = (heading: string): string[] =>
    captures(output, new RegExp(`^(?:${heading})[^:\n]*:\n((?: .*\n)+)`, 'gm')).flatMap((section) =>
      captures(section, /^ (\S+)/gm),
    );
  // dnf5 lists its progress under "Updating and loading repositories".
  const installs = rows('Installing|Upgrading|Updating(?! and loading)|Downgrading');
  const replaced = [
    ...captures(output, /^ +replacing {2}(\S+)\.\w+\s/gm),
    // dnf5 has a column for the architecture.
    ...captures(output, /^ +replacing (\S+)/gm),
  ];
  // An upgrade also lists the old version.
  return {
    installs,
    removes: [...rows('Removing'), ...replaced].filter((name) => !installs.includes(name)),
  };
};

export const zypperTransaction: ReadTransaction = (output, exitCode) => {
  if (exitCode !== 0) return undefined;
  const names = (verb: string): string[] =>
    captures(
      output,
      new RegExp(`^The following .*packages? \\w+ going to be (?:${verb}):\n((?: .*\n)+)`, 'gm'),
    ).flatMap((list) => list.trim().split(/\s+/));
  return { installs: names('installed|upgraded|downgraded'), removes: names('REMOVED') };
};

export const apkTransaction: ReadTransaction = (output, exitCode) =>
  exitCode === 0
    ? {
        installs: captures(output, /^\([ \d/]+\) (?:Installing|Upgrading|Downgrading) ([^\s@]+)/gm),
        removes: captures(output, /^\([ \d/]+\) Purging ([^\s@]+)/gm),
      }
    : undefined;

/** With `--noconfirm`, pacman fails instead of removing a conflicting or dependent package. */
export const pacmanTransaction: ReadTransaction = (output, exitCode) =>
  exitCode === 0 ? { installs: captures(output, /^target (\S+)/gm), removes: [] } : undefined;
