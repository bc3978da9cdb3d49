import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { syncTree } from '../create-data-directory';
import { FILE_NAME, type Piece } from './backup-format';
import type { BackupContent } from './check-backup';
import { archiveName, type Swap } from './directory-swap';
import { readBackup } from './read-backup';

/** The folders of the server's data directory that a backup contains. */
type Folder = 'keys' | 'dashboards';

/** The server loads neither a larger key nor a larger dashboard. */
const SIZE_BYTES_MAX = 64 * 1024;

/**
 * The server's dashboard files and keys as backup parts. Agents and sessions need the keys after
 * a restore, and they allow impersonating the server.
 * @param directory the server's data directory
 */
export function* filePieces(directory: string, withKeys: boolean): Generator<Piece> {
  yield* piecesOf(directory, 'dashboards');
  if (withKeys) yield* piecesOf(directory, 'keys');
}

function* piecesOf(directory: string, folder: Folder): Generator<Piece> {
  if (!existsSync(join(directory, folder))) return;
  for (const name of readdirSync(join(directory, folder)).sort()) {
    const path = join(directory, folder, name);
    const facts = statSync(path, { throwIfNoEntry: false });
    if (!facts?.isFile() || facts.size > SIZE_BYTES_MAX || !FILE_NAME.test(name)) continue;
    yield { kind: 'file', folder, name, base64: readFileSync(path).toString('base64') };
  }
}

export interface StageOptions {
  /** The backup file and its verified contents. */
  readonly file: string;
  readonly content: BackupContent;
  /** The server's data directory. */
  readonly directory: string;
  readonly wallMs: number;
}

/**
 * Extracts one folder of a backup beside its destination.
 * @returns the swap that installs it, or none if the backup has no such files
 */
export async function stageFolder(
  folder: Folder,
  { file, content, directory, wallMs }: StageOptions,
): Promise<Swap[]> {
  const fresh = `${folder}.restoring`;
  const draft = join(directory, fresh);
  rmSync(draft, { recursive: true, force: true });
  if ((folder === 'keys' ? content.files : content.dashboards).length === 0) return [];
  mkdirSync(draft, { recursive: true, mode: 0o700 });
  for await (const piece of readBackup(file)) {
    if (piece.kind !== 'file' || piece.folder !== folder) continue;
    writeFileSync(join(draft, piece.name), Buffer.from(piece.base64, 'base64'), { mode: 0o600 });
  }
  syncTree(draft);
  const kept = archiveName(join(directory, folder), 'before-restore', wallMs);
  return [{ fresh, place: folder, kept }];
}
