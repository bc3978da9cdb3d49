import { posix } from 'node:path';
import type { Allowlist } from '@/agent/compliance/safeguards/allowlist';

/** The service's sandbox level, which applies to all code in the agent. */
export type Confinement =
  /** Can write only its own directory. */
  | { readonly is: 'looks' }
  /** Can also write under these directories, but starts no programs that modify the host. */
  | { readonly is: 'writes'; readonly folders: readonly string[] }
  /** Programs have full root access: packages, services, users, mounts. */
  | { readonly is: 'free' };

/** Rule types that write files without running a program. A test enforces this. */
export const FILE_TYPES: readonly string[] = [
  ...['authorized-keys', 'auto-logout', 'directory', 'file-block', 'file-content', 'file-line'],
  ...['file-rights', 'generator', 'get-url', 'hosts-entry', 'login-banner', 'motd', 'resolver'],
  'symlink',
];

/** The strictest confinement that supports the allowlist. */
export function confinementOf({ enforce, files, exec }: Allowlist): Confinement {
  if (enforce.length === 0) return { is: 'looks' };
  // Atomic replacement creates a sibling file, which needs write access to the directory.
  const folders = files.map((path) => (path.endsWith('/') ? path : posix.dirname(path)));
  const isFilesAlone = exec.length === 0 && enforce.every((type) => FILE_TYPES.includes(type));
  const isWide = folders.some((folder) => /^\/(?:$|proc\/?|sys\/?)/.test(folder));
  if (!isFilesAlone || isWide) return { is: 'free' };
  return { is: 'writes', folders: [...new Set(folders)].sort() };
}
