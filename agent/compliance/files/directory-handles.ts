import {
  type DirectoryHandle,
  openDirectory,
  openParent,
  type PathHandle,
  splitPath,
} from './directory-handle';

/** A process may open a few thousand files, shared with other components. */
const FOLDERS_MAX = 64;

/** Caches open directories, since many rules inspect the same ones. */
export class DirectoryHandles {
  readonly #root: string;
  readonly #folders = new Map<string, Promise<DirectoryHandle | undefined>>();

  /** @param root the file system root */
  constructor(root: string) {
    this.#root = root;
  }

  /** Like `openParent`, but `release` closes the directory instead of the caller. */
  async hold(path: string): Promise<PathHandle | undefined> {
    const { folders, name } = splitPath(path);
    const key = folders.join('/');
    const known = this.#folders.get(key);
    if (known === undefined && this.#folders.size >= FOLDERS_MAX)
      return openParent(this.#root, path);
    const holding = known ?? openDirectory(this.#root, folders);
    this.#folders.set(key, holding);
    const folder = await holding;
    return folder && { folder, name, path, [Symbol.asyncDispose]: async () => undefined };
  }

  /** Call only between rules, because it closes directories that readers use. */
  async release(): Promise<void> {
    const all = [...this.#folders.values()];
    this.#folders.clear();
    for (const holding of all) {
      const folder = await holding.catch(() => undefined);
      await folder?.[Symbol.asyncDispose]();
    }
  }
}
