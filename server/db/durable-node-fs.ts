import { closeSync, fdatasyncSync, fsyncSync, openSync } from 'node:fs';
import type { PGlite, PGliteOptions } from '@electric-sql/pglite';
import { NodeFS } from '@electric-sql/pglite/nodefs';

/**
 * A file system with a real fsync. PGlite's own has none, so a power cut can destroy the database.
 * PostgreSQL must run without `-F` and with `wal_sync_method=fsync`, because this build's
 * `fdatasync` does nothing. See `assertDurable`.
 */
export class DurableNodeFS extends NodeFS {
  #syncs = 0;

  /** The number of files and directories synced so far. */
  get syncs(): number {
    return this.#syncs;
  }

  override async init(
    pglite: PGlite,
    options: Parameters<NodeFS['init']>[1],
  ): ReturnType<NodeFS['init']> {
    const { emscriptenOpts } = await super.init(pglite, options);
    const before = emscriptenOpts.preRun ?? [];
    const install = (module: unknown) => this.#install(module as NodeFsModule);
    return { emscriptenOpts: { ...emscriptenOpts, preRun: [...before, install] } };
  }

  #install({ NODEFS, FS }: NodeFsModule): void {
    NODEFS.stream_ops.fsync = ({ nfd, node }) => {
      try {
        if (typeof nfd === 'number') fdatasyncSync(nfd);
        else syncDirectory(NODEFS.realPath(node));
      } catch {
        throw new FS.ErrnoError(EIO);
      }
      this.#syncs += 1;
      return 0;
    };
  }
}

/** Makes a directory's entries durable with fsync(2). */
export function syncDirectory(path: string): void {
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** WASI's number for `EIO`. PostgreSQL correctly responds with a PANIC. */
const EIO = 29;

/** The parts of PGlite's Emscripten module that its types leave out. */
interface NodeFsModule {
  readonly NODEFS: {
    readonly stream_ops: { fsync?: (stream: NodeFsStream) => number };
    realPath(node: unknown): string;
  };
  readonly FS: { readonly ErrnoError: new (errno: number) => Error };
}

/** `nfd` is the descriptor of a file; a directory has none. */
interface NodeFsStream {
  readonly nfd?: number;
  readonly node: unknown;
}

/** The file system type of PGlite's options, declared here to check its shape in one place. */
export type PgliteFileSystem = NonNullable<PGliteOptions['fs']>;
