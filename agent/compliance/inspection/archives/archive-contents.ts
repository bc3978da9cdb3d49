import { mkdir, mkdtemp, readdir, readlink, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { missingBytes, type ReadSpace, readSpace } from '@/agent/uplink/outbox/disk-floor';
import { MINUTE_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import { openParent } from '../../files/directory-handle';
import {
  EXTRACT_MS,
  type ExtractedEntry,
  extractCommand,
  extractedEntries,
  extractedHash,
} from '../../files/extract-archive';
import { failureReason } from '../../files/failure-reason';
import { openFile, settledVersion } from '../../files/file-reader';
import { pathOfOpen } from '../../files/replace-file';
import type { UnpackChange } from '../../planning/change';
import type { MachineView } from '../machine-view';
import { failureOf } from '../program-answers';

export interface ArchiveEntry {
  /** Relative to the destination. */
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'link';
  /** A file's SHA-256 hash, or a symlink's target. */
  readonly content: string;
  readonly sizeBytes: number;
  readonly mode: number;
  /** The version of the installed file that was last found to have this content. */
  verifiedVersion?: string | undefined;
}

/** Each directory before its content, or why the archive cannot be read. */
export type ArchiveContents = readonly ArchiveEntry[] | string;

interface Known {
  readonly version: string;
  readonly readMs: number;
  readonly contents: Promise<ArchiveContents>;
}

const ARCHIVES_MAX = 256;
const RETRY_MS = 10 * MINUTE_MS;
/** A usual ratio of extracted to compressed size. */
const EXPANSION = 5;
const STAGING = 'archive-listing-';
/** The leftovers of an earlier process have another prefix. */
const OWN_STAGING = `${STAGING}${systemClock.wallMs().toString(36)}-`;

const known = new Map<string, Known>();

/** Extracts an archive to a temporary directory, once per version of its file. */
export async function archiveContents(
  change: UnpackChange,
  machine: MachineView,
): Promise<ArchiveContents> {
  const { archive, path, stripComponents } = change;
  machine.refuse?.('read an archive');
  await using held = await openParent(machine.root, archive);
  const isFile = (await machine.files.facts(archive))?.kind === 'file';
  if (held === undefined || !isFile) return `${archive} does not exist or is not a regular file`;
  await using file = await openFile(held).catch(() => undefined);
  if (file === undefined) return `${archive} cannot be opened`;
  const version = settledVersion(await file.stat());
  const key = JSON.stringify([machine.root, archive, path, stripComponents]);
  const earlier = known.get(key);
  if (earlier !== undefined && earlier.version === version) {
    const contents = await earlier.contents;
    if (typeof contents !== 'string' || systemClock.nowMs() - earlier.readMs < RETRY_MS)
      return contents;
  }
  if (machine.undeployed === 'preview') return 'a preview does not extract archives';
  const contents = list(change, pathOfOpen(file), machine).catch((error: unknown) =>
    AppError.is(error) ? error.message : failureReason(error),
  );
  known.delete(key);
  if (version !== undefined) known.set(key, { version, readMs: systemClock.nowMs(), contents });
  const [oldest = ''] = known.keys();
  if (known.size > ARCHIVES_MAX) known.delete(oldest);
  return await contents;
}

async function list(
  change: UnpackChange,
  file: string,
  { ask, scratchDirectory }: MachineView,
): Promise<ArchiveContents> {
  await mkdir(scratchDirectory, { recursive: true, mode: 0o700 });
  for (const name of await readdir(scratchDirectory)) {
    if (name.startsWith(STAGING) && !name.startsWith(OWN_STAGING))
      await rm(join(scratchDirectory, name), { recursive: true, force: true });
  }
  const neededBytes = EXPANSION * (await stat(file)).size;
  const spaceLeft: ReadSpace = (at) => {
    const space = readSpace(at);
    return { ...space, freeBytes: space.freeBytes - neededBytes };
  };
  if (missingBytes(spaceLeft, scratchDirectory) > 0)
    return `${scratchDirectory} has too little free space to extract ${change.archive}`;
  const staging = await mkdtemp(join(scratchDirectory, OWN_STAGING));
  try {
    // An entry named "./" sets the mode of the directory itself, so its parent keeps it private.
    const fresh = join(staging, 'files');
    await mkdir(fresh);
    const words = extractCommand(change, file, fresh);
    // The sandbox of an agent that only audits forbids setuid and setgid bits.
    if (words[0] === 'tar') words.push('--no-same-permissions');
    const exit = await ask(words, { timeoutMs: EXTRACT_MS });
    if (exit.is === 'failed' || exit.code !== 0) return `${words[0]} failed: ${failureOf(exit)}`;
    const entries: ArchiveEntry[] = [];
    for (const entry of await extractedEntries(change, fresh)) entries.push(await describe(entry));
    return entries;
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
}

async function describe(entry: ExtractedEntry): Promise<ArchiveEntry> {
  const { name, from, stats } = entry;
  const common = { name, sizeBytes: stats.size, mode: stats.mode };
  if (stats.isDirectory()) return { ...common, kind: 'directory', content: '' };
  if (stats.isSymbolicLink()) return { ...common, kind: 'link', content: await readlink(from) };
  if (stats.isFile()) return { ...common, kind: 'file', content: await extractedHash(entry) };
  throw new AppError('INVALID', `archive entry ${name} is not a file or symlink`);
}
