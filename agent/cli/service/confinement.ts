import { posix } from 'node:path';
import type { Allowlist } from '@/agent/compliance/allowlist';

/** What the service lets the agent do to its machine, whatever runs in it. */
export type Confinement =
  /** It writes its own directory. */
  | { readonly is: 'looks' }
  /** It writes below these directories, too, and starts nothing that changes the machine. */
  | { readonly is: 'writes'; readonly folders: readonly string[] }
  /** Programs of the machine work as they do for root: packages, services, users, mounts. */
  | { readonly is: 'free' };

/** Types of rules that write files and run no program for it; a test holds them to it. */
export const FILE_TYPES: readonly string[] = [
  ...['authorized-keys', 'auto-logout', 'directory', 'file-block', 'file-content', 'file-line'],
  ...['file-rights', 'generator', 'get-url', 'hosts-entry', 'login-banner', 'motd', 'resolver'],
  'symlink',
];

/** As narrow as what the machine's owner allows can do with. */
export function confinementOf({ enforce, files, exec }: Allowlist): Confinement {
  if (enforce.length === 0) return { is: 'looks' };
  // A file is replaced by one beside it, which takes its directory.
  const folders = files.map((path) => (path.endsWith('/') ? path : posix.dirname(path)));
  const isFilesAlone = exec.length === 0 && enforce.every((type) => FILE_TYPES.includes(type));
  const isWide = folders.some((folder) => /^\/(?:$|proc\/?|sys\/?)/.test(folder));
  if (!isFilesAlone || isWide) return { is: 'free' };
  return { is: 'writes', folders: [...new Set(folders)].sort() };
}
