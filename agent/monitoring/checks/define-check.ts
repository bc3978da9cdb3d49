import {
  type LocalEditor,
  localFile,
  localName,
  localPath,
  namesProgram,
  refuseProgram,
  removeLocal,
  writeLocal,
} from '@/agent/packs/local-definition';
import { compileCheck } from './compiled-check';

/**
 * Writes a check at the local level, in the native or the original's format.
 * @param asked `linux.memory` for that pack, or `backup` for the pack `local`, which is created if
 *   needed
 * @param document the file content
 * @returns its ID
 * @throws {AppError} INVALID; NOT_FOUND for an unknown pack; FORBIDDEN if it runs a program
 */
export function defineCheck(editor: LocalEditor, asked: string, document: unknown): string {
  const name = localName(editor, asked);
  const path = localPath(name, 'checks');
  refuseProgram(path, namesProgram(document));
  const isOwn = typeof document === 'object' && document !== null && 'summary' in document;
  const file = { document, root: isOwn ? undefined : 'check', noun: 'check' };
  const check = compileCheck(localFile(name, path, file), editor.language);
  refuseProgram(path, check.definition.source.kind === 'plugin');
  writeLocal(name, path, isOwn ? document : { check: document });
  return check.id;
}

/**
 * Removes a local check. Any definition at a lower level takes effect again.
 * @returns the file
 * @throws {AppError} NOT_FOUND if this level has no such check
 */
export function removeCheck(editor: LocalEditor, asked: string): string {
  const path = localPath(localName(editor, asked), 'checks');
  removeLocal(path, 'checks');
  return path;
}
