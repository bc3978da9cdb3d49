import { z } from 'zod';
import type { ParameterDefinition } from '@/common/base/parameter';
import { parameterScope } from './parameter-scope';

/** Values for groups and nodes. Agents of version 0.1.0 skip this file. */
export const OVERRIDES_FILE = 'parameter-overrides.yaml';

const PARAMETER_PATH = /^([^/]+)\/(?:(?:parameters\/)?parameters|parameter-overrides)\.ya?ml$/;

/** The pack whose parameters a file sets; undefined for other files. */
export function packOfParameters(path: string): string | undefined {
  return PARAMETER_PATH.exec(path)?.[1];
}

export function isOverridesPath(path: string): boolean {
  return /^[^/]+\/parameter-overrides\.ya?ml$/.test(path);
}

export interface ParameterOverride {
  /** `group:cache` or `node:db-1`. */
  readonly scope: string;
  /** Its position in the file. */
  readonly keys: readonly [section: string, name: string];
  readonly values: Readonly<Record<string, unknown>>;
}

const values = z.record(z.string(), z.unknown(), 'expected parameter names and values').nullable();
const section = z.record(z.string(), values, 'expected names, each with its parameters').nullish();

export const overridesFile = z
  .strictObject({ groups: section, nodes: section })
  .superRefine(({ groups }, context) => {
    for (const name of Object.keys(groups ?? {})) {
      if (parameterScope.safeParse(`group:${name.toLowerCase()}`).success) continue;
      context.addIssue({
        code: 'custom',
        path: ['groups', name],
        message: 'expected one group name',
      });
    }
  })
  .nullable();

/** Empty for an invalid file. */
export function overridesOf(content: unknown): ParameterOverride[] {
  const file = overridesFile.safeParse(content).data;
  return (['group', 'node'] as const).flatMap((kind) =>
    Object.entries(file?.[`${kind}s`] ?? {}).map(
      ([name, values]): ParameterOverride => ({
        scope: `${kind}:${name}`,
        keys: [`${kind}s`, name],
        values: values ?? {},
      }),
    ),
  );
}

/** Why a parameter cannot be in the file, which every node receives. */
export function overrideRefusal(
  name: string,
  { secret, program }: ParameterDefinition,
): string | undefined {
  if (secret) return `${name} is a secret; set it with "opsbro server packs secrets set"`;
  return program ? `${name} specifies programs to run; set it on the host` : undefined;
}
