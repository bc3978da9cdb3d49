/** The type bits of a mode; see inode(7). */
const TYPE_MASK = 0o170000;

export function isDirectoryMode(mode: number): boolean {
  return (mode & TYPE_MASK) === 0o040000;
}

export function isFileMode(mode: number): boolean {
  return (mode & TYPE_MASK) === 0o100000;
}
