import { existsSync } from 'node:fs';
import {
  type LocalEditor,
  type LocalName,
  localFile,
  localName,
  localPath,
  namesProgram,
  refuseProgram,
  removeLocal,
  writeLocal,
} from '@/agent/packs/local-definition';
import { needsOf } from '@/agent/packs/role-dependency-errors';
import { AppError } from '@/common/base/errors';
import { cycleOf, cycleText } from '@/common/monitoring/role-cycle';
import { compileCheck } from '../checks/compiled-check';
import { compileRole } from './compiled-role';

/**
 * Writes a role at the local level. The native format is stored with the roles; a service of the
 * original embeds its check and is stored with the checks.
 * @param asked `web.shop` for that pack, or `shop` for the pack `local`, which is created if needed
 * @param document the file content; for a service, without the root key
 * @returns its ID
 * @throws {AppError} INVALID, including for a dependency cycle; NOT_FOUND for an unknown pack;
 *   FORBIDDEN if it runs a program; CONFLICT for a service with the name of a check
 */
export function defineRole(editor: LocalEditor, asked: string, document: object): string {
  const name = localName(editor, asked);
  const rolePath = localPath(name, 'roles');
  if (isService(document)) return defineService(editor, name, document);
  const file = { document, root: undefined, noun: 'role' };
  const { id, definition } = compileRole(localFile(name, rolePath, file), editor.language);
  const needs = new Map([...needsOf(editor.tree.packs), [id, definition.needs]]);
  const circle = cycleOf(id, needs);
  if (circle !== undefined) {
    throw new AppError('INVALID', `needs: ${cycleText(circle)}: remove one of these dependencies.`);
  }
  writeLocal(name, rolePath, document);
  const service = servicePath(editor, name);
  if (service !== undefined) removeLocal(service, 'services');
  return id;
}

/**
 * Removes a local role. Any definition at a lower level takes effect again.
 * @returns the file
 * @throws {AppError} NOT_FOUND if this level has no such role
 */
export function removeRole(editor: LocalEditor, asked: string): string {
  const name = localName(editor, asked);
  const path = servicePath(editor, name) ?? localPath(name, 'roles');
  removeLocal(path, 'roles');
  return path;
}

function isService(document: object): boolean {
  return !('summary' in document || 'healthy_if' in document || 'group' in document);
}

function defineService(editor: LocalEditor, name: LocalName, document: object): string {
  const path = localPath(name, 'checks');
  refuseCheck(editor, name);
  const inner = 'check' in document ? document.check : undefined;
  refuseProgram(path, namesProgram(document) || namesProgram(inner));
  const file = localFile(name, path, { document, root: 'service', noun: 'service' });
  const check = compileCheck(file, editor.language);
  refuseProgram(path, check.definition.source.kind === 'plugin');
  const { id } = compileRole(file, editor.language);
  writeLocal(name, path, { service: document });
  const own = localPath(name, 'roles');
  if (existsSync(own)) removeLocal(own, 'roles');
  return id;
}

/** A service's embedded check has the service's name and would override an existing check. */
function refuseCheck(editor: LocalEditor, { pack, name }: LocalName): void {
  const file = checkFile(editor, { pack, name });
  if (file === undefined || file.root === 'service') return;
  throw new AppError(
    'CONFLICT',
    `Check ${pack}.${name} already exists (${file.path}), and this service's check would replace it: choose another name, or send a role with summary and healthy_if.`,
  );
}

/** The path of a service defined at this level. */
function servicePath(editor: LocalEditor, name: LocalName): string | undefined {
  const path = localPath(name, 'checks');
  const file = checkFile(editor, name);
  return file?.root === 'service' && file.path === path ? path : undefined;
}

function checkFile({ tree }: LocalEditor, { pack, name }: Pick<LocalName, 'pack' | 'name'>) {
  const files = tree.packs.find((each) => each.name === pack)?.files.checks;
  return files?.find((each) => each.name === name);
}
