import { execFile } from 'node:child_process';
import { createReadStream } from 'node:fs';
import { access, readdir, readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import {
  INSTALLED,
  readDpkgStatus,
  STATUS_FILE,
  UNFINISHED,
} from '@/agent/collectors/debian/dpkg-status';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { Missing, type Value } from '@/common/expression/values';

const APK = '/lib/apk/db/installed';
const PACMAN = '/var/lib/pacman/local';
const RPM = ['/var/lib/rpm', '/usr/lib/sysimage/rpm'];
const DPKG_STATES = [...INSTALLED, ...UNFINISHED, 'config-files', 'not-installed'];
const RPM_MS = 10_000;
/** Rejects names that `rpm` would parse as an option. */
const PACKAGE_NAME = /^[A-Za-z0-9][A-Za-z0-9+._:-]{0,127}$/;

/** Versions by name, with and without the architecture: `libc6` and `libc6:amd64`. */
type Versions = ReadonlyMap<string, string>;

/** A package's version; `undefined` if not installed; missing if it cannot be determined. */
export type InstalledPackages = (
  name: string,
  signal?: AbortSignal,
  /** Also counts a package whose installation or removal did not finish. */
  withUnfinished?: boolean,
) => Promise<string | undefined | Missing>;

/** Runs a program to completion. */
type RunProgram = (
  words: readonly string[],
  timeoutMs: number,
  signal?: AbortSignal,
) => Promise<PluginExit>;

/** Whether a package is installed; missing if it cannot be determined. */
export function createPackageReader(
  at: (path: string) => string,
): (name: string, signal: AbortSignal) => Promise<Value> {
  const packages = createPackagesReader(at);
  return async (name, signal) => {
    const versionOf = await packages();
    const found = await versionOf(name, signal);
    return found instanceof Missing ? found : found !== undefined;
  };
}

/**
 * Reads installed packages from dpkg, apk, pacman or rpm. The files of the first three are reread
 * only after a change; rpm's database requires running rpm.
 * @param at resolves a host path
 */
export function createPackagesReader(
  at: (path: string) => string,
  run = runHere,
): () => Promise<InstalledPackages> {
  const journal = join(dirname(at(STATUS_FILE)), 'updates');
  const dpkgReader = (states: readonly string[]) =>
    listReader(at(STATUS_FILE), (path) => dpkgPackages(path, journal, states), journal);
  const readers = [
    dpkgReader(INSTALLED),
    listReader(at(APK), async (path) => apkPackages(await readFile(path, 'utf8'))),
    listReader(at(PACMAN), async (path) => pacmanPackages(await readdir(path))),
  ];
  const readUnfinished = dpkgReader(UNFINISHED);
  return async () => {
    for (const read of readers) {
      const versions = await read();
      if (versions === undefined) continue;
      return async (name, _signal, withUnfinished) =>
        versions.get(name) ?? (withUnfinished ? (await readUnfinished())?.get(name) : undefined);
    }
    const hasRpm = await Promise.all(RPM.map((path) => exists(at(path))));
    if (hasRpm.includes(true)) return askRpm(run);
    return async () => new Missing('no dpkg, apk, pacman or rpm database found on this host');
  };
}

/** @param journal a directory whose changes also outdate the list */
function listReader(
  path: string,
  read: (path: string) => Promise<Versions>,
  journal?: string,
): () => Promise<Versions | undefined> {
  let known: { readonly version: string; readonly versions: Promise<Versions> } | undefined;
  return async () => {
    const found = await stat(path).catch(() => undefined);
    if (found === undefined) return undefined;
    const pending = journal === undefined ? undefined : await stat(journal).catch(() => undefined);
    const version = `${found.mtimeMs} ${found.size} ${pending?.mtimeMs}`;
    // Many rules ask at the same time, and share one read.
    if (known?.version === version) return known.versions;
    // V8 substrings retain their parent. The clone releases the megabytes of the database text.
    const versions = read(path).then((all) => structuredClone(all));
    known = { version, versions };
    versions.catch(() => {
      if (known?.versions === versions) known = undefined;
    });
    return versions;
  };
}

/** @param journal the changes that a running or interrupted dpkg has not merged into its status file */
async function dpkgPackages(
  path: string,
  journal: string,
  states: readonly string[],
): Promise<Versions> {
  const updates = await readJournal(journal);
  let packages = await readDpkgStatus(createReadStream(path), undefined, states);
  for (const update of updates) {
    const read = (wanted: readonly string[]) =>
      readDpkgStatus(Readable.from([update]), undefined, wanted);
    for (const { name, architecture } of await read(DPKG_STATES))
      packages = packages.filter(
        (each) => each.name !== name || each.architecture !== architecture,
      );
    packages.push(...(await read(states)));
  }
  const versions = new Map<string, string>();
  for (const { name, version, architecture } of packages)
    versions.set(name, version).set(`${name}:${architecture}`, version);
  return versions;
}

/** Oldest first. dpkg may merge and remove an entry at any time. */
async function readJournal(directory: string): Promise<Buffer[]> {
  const names = (await readdir(directory).catch(() => [])).filter((name) => /^\d+$/.test(name));
  const entries: Buffer[] = [];
  for (const name of names.sort())
    entries.push(await readFile(join(directory, name)).catch(() => Buffer.alloc(0)));
  return entries;
}

function apkPackages(text: string): Versions {
  return new Map(
    text.split('\n\n').flatMap((stanza) => {
      const [, name] = /^P:(.+)$/m.exec(stanza) ?? [];
      const [, version = ''] = /^V:(.+)$/m.exec(stanza) ?? [];
      return name === undefined ? [] : [[name, version] as const];
    }),
  );
}

/** @param folders one per package, such as `bash-5.2.037-1` */
function pacmanPackages(folders: readonly string[]): Versions {
  return new Map(
    folders.flatMap((folder) => {
      const [, name, version] = /^(.+)-([^-]+-[^-]+)$/.exec(folder) ?? [];
      return name === undefined || version === undefined ? [] : [[name, version] as const];
    }),
  );
}

function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

function askRpm(run: RunProgram): InstalledPackages {
  return async (name, signal) => {
    if (!PACKAGE_NAME.test(name)) return undefined;
    const words = ['rpm', '-q', '--queryformat', '%{EPOCHNUM}:%{VERSION}-%{RELEASE}\n', name];
    const end = await run(words, RPM_MS, signal);
    if (end.is === 'failed') return new Missing(`rpm query failed: ${end.reason}`);
    if (end.code === 0) return end.stdout.split('\n', 1)[0];
    // With an unreadable database, rpm also prints "not installed" and exits with 1.
    const [, error] = /^error: (cannot open .*)/m.exec(end.stderr) ?? [];
    if (error !== undefined) return new Missing(`rpm query failed: ${error}`);
    if (end.code === 1) return undefined;
    return new Missing(`rpm query failed: exit code ${end.code}`);
  };
}

/** With the `PATH` of this process. */
const runHere: RunProgram = ([program = '', ...words], timeout, signal) =>
  new Promise((resolve) => {
    const options = { timeout, ...(signal && { signal }) };
    execFile(program, words, options, (error, stdout, stderr) => {
      const code = error === null ? 0 : error.code;
      if (typeof code === 'number') resolve({ is: 'ended', code, stdout, stderr });
      else resolve({ is: 'failed', reason: error?.message.split('\n')[0] ?? '' });
    });
  });
