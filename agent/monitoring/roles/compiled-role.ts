import type { DefinitionFile, PackFileValidator } from '@/agent/packs/pack-tree';
import { errorOf, withLocation } from '@/agent/packs/with-location';
import { AppError } from '@/common/base/errors';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { Language } from '@/common/expression/parser';
import type { Path } from '@/common/expression/path';
import { createProgram, type Program } from '@/common/expression/program';
import { childrenOf, type Node } from '@/common/expression/syntax';
import { type RoleDefinition, readRole } from '@/common/monitoring/read-role';

/** A role whose expression is compiled. */
export interface CompiledRole {
  /** `web.shop`: the pack and the file. */
  readonly id: string;
  readonly file: DefinitionFile;
  readonly definition: RoleDefinition;
  readonly healthyIf: Program;
  /** Whether it applies to a node in these groups; null for all nodes. */
  readonly isFor: ((groups: ReadonlySet<string>) => boolean) | null;
  /** The check paths that its condition references. */
  readonly paths: readonly Path[];
}

/** The first segment of check paths. */
export const CHECKS_ROOT = 'checks';

/** @throws {AppError} INVALID with the file, line and cause */
export function compileRole(file: DefinitionFile, language: Language): CompiledRole {
  const definition = readRole(file);
  if ('problem' in definition) {
    const { path, message } = definition.problem;
    throw new AppError('INVALID', `${file.at(path)}: ${message}`);
  }
  const { group } = definition;
  const ofRoles = { ...language, roots: new Set([...language.roots, CHECKS_ROOT]) };
  const healthyIf = withLocation(file, ['healthy_if'], () =>
    createProgram(definition.healthyIf, ofRoles),
  );
  return {
    id: `${file.pack}.${file.name}`,
    file,
    definition,
    healthyIf,
    isFor:
      group === null
        ? null
        : withLocation(file, ['group'], () => compileGroupSet(readGroupSet(group))),
    paths: pathsOf(healthyIf.tree).filter(({ root }) => root === CHECKS_ROOT),
  };
}

/** The pack loader's validator for role files. */
export function validateRole(language: Language): PackFileValidator {
  return (file) => errorOf(() => compileRole(file, language));
}

function pathsOf(node: Node): Path[] {
  const inner = childrenOf(node).flatMap(pathsOf);
  return node.kind === 'reference' ? [...inner, ...node.paths] : inner;
}
