import { posix } from 'node:path';
import type { FileHash } from '../../planning/change';

interface Checksum extends FileHash {
  /** Absent for a bare hash. */
  readonly name: string | undefined;
}

/** Strongest first, by the number of digits. */
const ALGORITHMS: ReadonlyMap<number, FileHash['algorithm']> = new Map([
  [128, 'sha512'],
  [64, 'sha256'],
  [40, 'sha1'],
  [32, 'md5'],
]);

/** `HASH  name`, `HASH *name`, or a bare hash. */
const PLAIN = /^\\?(?<digits>[\da-f]{32,128})(?:[ \t]+\*?(?<name>.+))?$/i;
/** `SHA256 (name) = HASH`, or OpenSSL's `SHA2-256(name)= HASH`. */
const TAGGED = /^\\?(?:MD5|SHA1|SHA(?:2-)?(?:256|512)) ?\((?<name>.+)\) ?= (?<digits>[\da-fA-F]+)$/;

/**
 * Finds a file's strongest hash in the output of sha256sum, its relatives or the BSD tools.
 * @param path the file's path on its server
 * @returns why there is none; it quotes nothing of the text
 */
export function checksumOf(text: string, path: string): FileHash | string {
  const all = text.split('\n').flatMap((line) => parseLine(line.trim()) ?? []);
  const own = entriesFor(all, path);
  for (const algorithm of ALGORITHMS.values()) {
    const [digits, ...others] = new Set(
      own.filter((each) => each.algorithm === algorithm).map((each) => each.digits),
    );
    if (others.length > 0) return `it has several different hashes for ${posix.basename(path)}`;
    if (digits !== undefined) return { algorithm, digits };
  }
  return `it has no SHA-512, SHA-256, SHA-1 or MD5 hash for ${posix.basename(path)}`;
}

/** A list may have the same name in several directories, or the paths of a build host. */
function entriesFor(all: readonly Checksum[], path: string): readonly Checksum[] {
  if (all.every(({ name }) => name === undefined)) return all;
  const named = all.filter(({ name }) => name && posix.basename(name) === posix.basename(path));
  const lengths = named.map(({ name = '' }) => (path.endsWith(`/${name}`) ? name.length : 0));
  return named.filter((_, at) => lengths[at] === Math.max(...lengths));
}

function parseLine(line: string): Checksum | undefined {
  const { digits = '', name } = (TAGGED.exec(line) ?? PLAIN.exec(line))?.groups ?? {};
  const algorithm = ALGORITHMS.get(digits.length);
  // A leading backslash marks an escaped name.
  const plain = line.startsWith('\\') ? name?.replaceAll('\\\\', '\\') : name;
  const isStandardInput = plain === undefined || plain === '-' || plain === 'stdin';
  return (
    algorithm && {
      algorithm,
      digits: digits.toLowerCase(),
      name: isStandardInput ? undefined : posix.normalize(plain),
    }
  );
}
