import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { Host } from '@/agent/collectors/host';
import { unpackLz4 } from './lz4-frame';

export const LISTS_FOLDER = '/var/lib/apt/lists';
const APT_HELPER = '/usr/lib/apt/apt-helper';

/** A list of packages that apt has fetched from one archive. */
export interface PackageList {
  readonly path: string;
  /** Who publishes it: `Origin` in its Release file, or else its site. */
  readonly origin: string;
  readonly isSecurity: boolean;
  /**
   * See apt_preferences(5). `normal` versions upgrade any older version, `reluctant` ones
   * (backports) upgrade only packages from that archive, and `manual` ones upgrade nothing.
   */
  readonly priority: 'normal' | 'reluctant' | 'manual';
}

/** Supported list formats. apt can be configured to use others. */
const READABLE = /_Packages(\.gz|\.lz4)?$/;
const ANY = /_Packages(\.\w+)?$/;

export function findPackageLists(host: Host): { lists: PackageList[]; unreadable: string[] } {
  const names = host.list(LISTS_FOLDER);
  const archives = names
    .filter((name) => /_(In)?Release$/.test(name))
    .map((name) => ({ prefix: name.replace(/(In)?Release$/, ''), name }));
  const lists = names
    .filter((name) => READABLE.test(name))
    .map((name) => {
      const archive = archives.find(({ prefix }) => name.startsWith(prefix));
      const header = archive && host.tryText(`${LISTS_FOLDER}/${archive.name}`);
      return {
        path: `${LISTS_FOLDER}/${name}`,
        origin: originOf(header ?? '', name),
        ...parseArchive(header ?? '', name),
      };
    });
  return { lists, unreadable: names.filter((name) => ANY.test(name) && !READABLE.test(name)) };
}

function originOf(header: string, name: string): string {
  return /^Origin: *(.*\S)/m.exec(header)?.[1] ?? /[^_]+/.exec(name)?.[0] ?? name;
}

/**
 * @param header the part of a Release file before its file list
 * @param name the list's name, which includes the suite
 */
export function parseArchive(header: string, name: string) {
  const [fields = ''] = header.split(/^(?:MD5Sum|SHA\d+):/m, 1);
  const isSet = (field: string) => new RegExp(`^${field}: *yes`, 'im').test(fields);
  const isSecurity = /[-_]security[_-]/.test(name) || /^Label: .*security/im.test(fields);
  if (!isSet('NotAutomatic')) return { isSecurity, priority: 'normal' as const };
  const isReluctant = isSet('ButAutomaticUpgrades');
  return { isSecurity, priority: isReluctant ? ('reluctant' as const) : ('manual' as const) };
}

/**
 * Streams the list. Each chunk is valid until the next is requested.
 * @throws {Error} during iteration, if the list is unreadable or corrupt
 */
export function openPackageList(
  host: Host,
  { path }: PackageList,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  // The agent has no optimising compiler, so decoding LZ4 itself costs seconds of CPU time.
  if (path.endsWith('.lz4') && host.streamOutput !== undefined && host.exists(APT_HELPER))
    return host.streamOutput([APT_HELPER, 'cat-file', path], signal);
  const pieces = host.stream(path);
  if (path.endsWith('.lz4')) return unpackLz4(pieces);
  if (path.endsWith('.gz')) return unpackGzip(pieces);
  return pieces;
}

async function* unpackGzip(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const source = Readable.from(copiesOf(pieces));
  const target = createGunzip();
  source.on('error', (error) => target.destroy(error));
  yield* source.pipe(target);
}

/** Streams read ahead, but a chunk is valid only until the next is requested. */
async function* copiesOf(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) yield Uint8Array.from(piece);
}
