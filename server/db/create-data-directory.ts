import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { DurableNodeFS, syncDirectory } from './durable-node-fs';
import { openPglite } from './pglite-open';
import { postgresqlCode } from './postgresql-code';

/**
 * Creates a database in `directory` atomically and durably, so that neither a power loss nor a
 * concurrent process leaves a partial one.
 */
export async function createDataDirectory(directory: string): Promise<void> {
  const draft = newDraft(directory);
  const wasm = await postgresqlCode();
  const pglite = await openPglite(new DurableNodeFS(draft), { wasm, onLog: () => undefined });
  await pglite.close();
  rmSync(join(draft, 'postmaster.pid'), { force: true });
  publish(draft, directory);
}

/** Creates a database from an empty template, which saves several seconds. */
export function copyDataDirectory(template: string, directory: string): void {
  const draft = newDraft(directory);
  copyTemplate(template, draft);
  publish(draft, directory);
}

/**
 * An installed template may be read-only, so its modes are not copied. It also has `.keep` files,
 * because npm drops empty directories; PostgreSQL must not see those.
 */
export function copyTemplate(source: string, target: string): void {
  mkdirSync(target, { recursive: true, mode: 0o700 });
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const [from, to] = [join(source, entry.name), join(target, entry.name)];
    if (entry.isDirectory()) copyTemplate(from, to);
    else if (entry.name !== '.keep') {
      // Otherwise ext4 writes the file to disk on close, even for a scratch database.
      copyFileSync(from, to, constants.COPYFILE_EXCL);
      chmodSync(to, 0o600);
    }
  }
}

function newDraft(directory: string): string {
  removeStaleDrafts(directory);
  const draft = `${directory}${CREATING}${process.pid}`;
  // In a container, a crashed start had the same process ID.
  rmSync(draft, { recursive: true, force: true });
  return draft;
}

function publish(draft: string, directory: string): void {
  chmodSync(draft, 0o700);
  syncTree(draft);
  renameSync(draft, directory);
  syncDirectory(dirname(directory));
}

const CREATING = '.creating-';

/** Drafts are named after the process that writes them. */
function removeStaleDrafts(directory: string): void {
  const prefix = `${basename(directory)}${CREATING}`;
  for (const name of readdirSync(dirname(directory))) {
    if (!name.startsWith(prefix) || isRunning(Number(name.slice(prefix.length)))) continue;
    rmSync(join(dirname(directory), name), { recursive: true, force: true });
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Recursively fsyncs a directory. */
export function syncTree(directory: string): void {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) syncTree(path);
    else syncFile(path);
  }
  syncDirectory(directory);
}

function syncFile(path: string): void {
  const descriptor = openSync(path, 'r+');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
