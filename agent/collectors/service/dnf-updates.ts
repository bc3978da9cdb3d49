export interface DnfUpdate {
  readonly name: string;
  readonly version: string;
  readonly repository: string;
}

/** Runs dnf with these arguments. @returns its output @throws {Error} if it fails */
export type DnfQuery = (...words: string[]) => Promise<string>;

/**
 * A prefix for dnf's command line. Exit code 100 of `check-update` means that there are updates,
 * and a dry run ends with 1.
 */
export const ACCEPT_UPDATES = [
  'sh',
  '-c',
  '"$@" || case "$? $*" in "100 "* | "1 "*" --assumeno "*) ;; *) exit 1 ;; esac',
  'sh',
] as const;

export const DNF5 = '/usr/bin/dnf5';

/** dnf 4 understands "all", and dnf 5 the asterisk. */
export const WITH_HELD = [
  '--setopt=disable_excludes=all,*',
  '--disableplugin=versionlock',
] as const;

/**
 * Lists updates by package name, for the collector and for patching. Unlike `repoquery`,
 * `check-update` applies repository priorities, version locks and module streams.
 */
export async function checkUpdate(
  dnf: DnfQuery,
  ...options: readonly string[]
): Promise<Map<string, DnfUpdate>> {
  const output = await dnf('check-update', ...options);
  const [text = '', obsoleting = ''] = output.split(/^Obsoleting packages/im);
  const rows = [...text.matchAll(/^(\S+)\.\w+\s+(\d\S*-\S+)\s+(\S+) *$/gm)];
  // Each replacement is followed by the installed package that it replaces.
  const replaced = [
    ...obsoleting.matchAll(/^\S+\.\w+\s+(\d\S*-\S+)\s+([^@\s]\S*) *\n +(\S+)\.\w+\s/gm),
  ].map(([, version, repository, name]) => ['', name, version, repository]);
  return new Map(
    [...replaced, ...rows].map(([, name = '', version = '', repository = '']) => [
      name,
      { name, version, repository },
    ]),
  );
}

/**
 * Like `checkUpdate`, with the packages that others replace. dnf 5 omits them from `check-update`,
 * and its `list --obsoletes` ignores priorities and version locks, so this needs a dry run.
 */
export async function checkUpdateOfDnf5(
  dnf: DnfQuery,
  ...options: readonly string[]
): Promise<Map<string, DnfUpdate>> {
  const updates = await checkUpdate(dnf, ...options);
  const table = await dnf('--assumeno', '--setopt=best=0', 'upgrade', ...options);
  const rows = table.matchAll(/^ (\S+) +\S+ +(?:0:)?(\S+) +(\S+).*((?:\n +replacing .*)+)/gm);
  for (const [, replacement, version = '', repository = '', lines = ''] of rows)
    for (const [, name = ''] of lines.matchAll(/replacing (\S+)/g))
      if (name !== replacement && !updates.has(name))
        updates.set(name, { name, version, repository });
  return updates;
}
