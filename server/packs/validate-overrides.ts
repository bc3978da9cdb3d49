import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { coerceParameter, parameterMismatch } from '@/common/base/parameter';
import type { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import { OVERRIDES_FILE, overrideRefusal } from '@/common/packs/parameters/parameter-overrides';

/**
 * Checks the values for groups and nodes against the pack's definitions.
 * @throws {AppError} INVALID
 */
export function validateOverrideValues(
  pack: string,
  { definitions, overrides }: LayeredParameters,
): void {
  function problemOf(name: string, value: unknown): string | undefined {
    const definition = definitions.get(name);
    if (definition === undefined)
      return `unknown parameter ${name}; ${didYouMean(name, [...definitions.keys()])}`;
    const expected = parameterMismatch(definition, coerceParameter(definition, value));
    return overrideRefusal(name, definition) ?? (expected && `${name}: expected ${expected}`);
  }
  // Only agents know the definitions of a pack that is installed on the hosts.
  if (definitions.size === 0) return;
  for (const { keys, values } of overrides) {
    const problem = Object.entries(values)
      .map(([name, value]) => problemOf(name, value))
      .find(Boolean);
    if (problem !== undefined)
      throw new AppError('INVALID', `${pack}/${OVERRIDES_FILE}: ${keys.join('.')}: ${problem}.`);
  }
}
