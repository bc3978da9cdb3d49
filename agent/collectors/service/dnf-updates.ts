export interface DnfUpdate {
  readonly name: string;
  readonly version: string;
  readonly repository: string;
}

/** Runs dnf with these arguments. @returns its output @throws {Error} if it fails */
export type DnfQuery = (...words: string[]) => Promise<string>;

/** A prefix for dnf's command line: exit code 100 of `check-update` means that there are updates. */
export const ACCEPT_UPDATES = ['sh', '-c', '"$@" || [ $? = 100 ]', 'sh'] as const;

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
