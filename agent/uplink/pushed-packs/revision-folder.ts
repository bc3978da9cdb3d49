import { randomBytes } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { mkdir, open, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { REVISION_PACKS } from '@/agent/packs/pack-locations';
import {
  fsyncDirectory,
  hasErrno,
  unlinkIfThere,
  writeFileAtomic,
} from '@/common/node/atomic-file';
import { fingerprintOf } from '@/common/node/ed25519';
import { isWindows } from '@/common/node/is-windows';
import { hashOfText } from '@/common/node/text-hash';
import type { PushedLevel } from '@/common/packs/pack-revision';
import {
  type PackDeployment,
  packDeployment,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';
import { type RolledBackRevision, rolledBackRevision } from './rolled-back-revision';
import type { ActiveDeployment } from './verify-deployment';

const ORDER_FILE = 'order.json';

/** Exists until the previous revision's changes are reverted. */
const UNDONE_FILE = 'undone.json';

const EARLIER_FILE = 'earlier.json';

const activations = z.array(rolledBackRevision.pick({ revision: true, sinceMs: true }));

/** When a revision became active. */
export type Activation = z.infer<typeof activations>[number];

const orderFile = z.strictObject({
  text: z.string(),
  keyId: z.string(),
  sinceMs: z.number(),
  /** Lets peers verify the deployment. Older agents did not store these fields. */
  publicKey: z.base64().optional(),
  signature: z.base64().optional(),
});

export interface Staged {
  readonly signed: SignedPackDeployment;
  readonly order: PackDeployment;
  readonly nowMs: number;
  /** The previous revision, if the server rolled it back. */
  readonly undone: RolledBackRevision | undefined;
  /** The revisions before it that a rollback may still include, the oldest first. */
  readonly earlier: readonly Activation[];
}

/**
 * One level's revisions on disk. Each is a directory, fully written and synced before a symlink
 * points to it, so a crash leaves the previous revision active.
 */
export class RevisionFolder {
  /** The symlink to the active revision. */
  readonly #link: string;
  readonly #root: string;
  readonly #level: PushedLevel;

  /** @param root the directory of all levels */
  constructor(root: string, level: PushedLevel) {
    this.#root = root;
    this.#level = level;
    this.#link = join(root, level);
  }

  /** The active deployment; undefined if there is none or it is unreadable. */
  running(): ActiveDeployment | undefined {
    try {
      const { text, keyId, sinceMs } = this.#orderFile();
      return { order: packDeployment.parse(JSON.parse(text)), keyId, sinceMs };
    } catch {
      return undefined;
    }
  }

  /** The active deployment with its latest signature; undefined if it can no longer be verified. */
  signed(): SignedPackDeployment | undefined {
    try {
      const { text, publicKey, signature } = this.#orderFile();
      if (publicKey === undefined || signature === undefined) return undefined;
      return { text, publicKey: bytesOf(publicKey), signature: bytesOf(signature) };
    } catch {
      return undefined;
    }
  }

  /** Stores a renewed signature for the active files. */
  renew(signed: SignedPackDeployment): void {
    const { sinceMs } = this.#orderFile();
    writeFileAtomic(join(this.#link, ORDER_FILE), orderText(signed, sinceMs));
  }

  /** Whether the active files match the signed list: none missing, changed or added. */
  isWhole({ files }: PackDeployment): boolean {
    const packs = join(this.#link, REVISION_PACKS);
    try {
      const found = readdirSync(packs, { recursive: true, withFileTypes: true });
      if (found.filter((entry) => !entry.isDirectory()).length !== files.length) return false;
      return files.every(
        ({ path, sha256 }) => hashOfText(readFileSync(join(packs, path), 'utf8')) === sha256,
      );
    } catch {
      return false;
    }
  }

  /** An active file's content, if it exists and matches the hash. */
  async textOf(path: string, sha256: string): Promise<string | undefined> {
    try {
      const text = await readFile(join(this.#link, REVISION_PACKS, path), 'utf8');
      return hashOfText(text) === sha256 ? text : undefined;
    } catch {
      return undefined;
    }
  }

  /** The paths of the active files, by content hash. */
  pathsByHash(): ReadonlyMap<string, string> {
    const packs = join(this.#link, REVISION_PACKS);
    const files = this.running()?.order.files ?? [];
    return new Map(files.map(({ path, sha256 }) => [sha256, join(packs, path)]));
  }

  /**
   * Writes a revision beside the active one.
   * @param texts all file contents, by hash
   * @returns its directory
   * @throws the disk error, after cleaning up
   */
  async stage(
    { signed, order, nowMs, undone, earlier }: Staged,
    texts: ReadonlyMap<string, string>,
  ): Promise<string> {
    const name = `${this.#level}.${order.revision}.${randomBytes(4).toString('hex')}`;
    const folder = join(this.#root, name);
    const packs = join(folder, REVISION_PACKS);
    try {
      await mkdir(packs, { recursive: true, mode: 0o700 });
      for (const { path, sha256 } of order.files) {
        await writeSynced(join(packs, path), texts.get(sha256) ?? '');
      }
      await writeSynced(join(folder, ORDER_FILE), orderText(signed, nowMs));
      await writeSynced(join(folder, EARLIER_FILE), JSON.stringify(earlier));
      if (undone !== undefined) {
        await writeSynced(join(folder, UNDONE_FILE), JSON.stringify(undone));
      }
      for (const each of foldersBelow(folder)) fsyncDirectory(each);
      fsyncDirectory(this.#root);
      return folder;
    } catch (error) {
      rmSync(folder, { recursive: true, force: true });
      throw error;
    }
  }

  /**
   * Activates a revision.
   * @param folder a staged directory
   */
  use(folder: string): void {
    // Windows cannot replace a link to a directory atomically. After a crash here, the server deploys again.
    if (isWindows) {
      this.drop();
      renameSync(folder, this.#link);
      return;
    }
    const fresh = `${this.#link}.new`;
    unlinkIfThere(fresh);
    symlinkSync(folder.slice(this.#root.length + 1), fresh);
    renameSync(fresh, this.#link);
    fsyncDirectory(this.#root);
  }

  /** The previous revision, if its changes still need reverting. */
  undone(): RolledBackRevision | undefined {
    try {
      const text = readFileSync(join(this.#link, UNDONE_FILE), 'utf8');
      return rolledBackRevision.parse(JSON.parse(text));
    } catch {
      return undefined;
    }
  }

  /** The revisions before the active one, the oldest first. Older agents did not store them. */
  earlier(): readonly Activation[] {
    try {
      return activations.parse(JSON.parse(readFileSync(join(this.#link, EARLIER_FILE), 'utf8')));
    } catch {
      return [];
    }
  }

  /** Call after its changes are reverted. */
  forgetUndone(): void {
    unlinkIfThere(join(this.#link, UNDONE_FILE));
  }

  /** Deactivates the current revision. */
  drop(): void {
    if (isWindows) rmSync(this.#link, { recursive: true, force: true, maxRetries: 5 });
    else unlinkIfThere(this.#link);
    fsyncDirectory(this.#root);
  }

  /** Removes replaced revisions and crash leftovers. */
  clean(): void {
    if (!existsSync(this.#root)) return;
    const kept = this.#target();
    for (const name of readdirSync(this.#root)) {
      if (!name.startsWith(`${this.#level}.`) || name === kept) continue;
      rmSync(join(this.#root, name), { recursive: true, force: true });
    }
  }

  #orderFile(): z.infer<typeof orderFile> {
    return orderFile.parse(JSON.parse(readFileSync(join(this.#link, ORDER_FILE), 'utf8')));
  }

  #target(): string | undefined {
    if (isWindows) return undefined;
    try {
      return readlinkSync(this.#link);
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return undefined;
      throw error;
    }
  }
}

function orderText({ text, publicKey, signature }: SignedPackDeployment, sinceMs: number): string {
  const [key, proof] = [publicKey, signature].map((bytes) => Buffer.from(bytes).toString('base64'));
  const keyId = fingerprintOf(publicKey);
  return JSON.stringify({ text, keyId, sinceMs, publicKey: key, signature: proof });
}

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(Buffer.from(base64, 'base64'));
}

async function writeSynced(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

function foldersBelow(folder: string): string[] {
  const entries = readdirSync(folder, { withFileTypes: true }).filter((each) => each.isDirectory());
  return [...entries.flatMap(({ name }) => foldersBelow(join(folder, name))), folder];
}
