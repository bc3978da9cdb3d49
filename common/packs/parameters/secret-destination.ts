import { z } from 'zod';
import type { ParameterDefinition } from '@/common/base/parameter';
import { redactCredentials } from '@/common/base/redact';
import { splitTarget } from '@/common/base/target-line';
import { OVERRIDE_PARAMETERS } from '@/common/monitoring/check-override';

/** Where a secret may be sent. */
export const secretDestination = z.object({
  /** Parameters that must keep these values, given as JSON. */
  values: z.record(z.string(), z.string()),
  /** Lists in which only these entries may refer to the secret. */
  references: z.record(z.string(), z.array(z.string())),
  /** The paths to which rules and generators may write it, and the commands and origins that may receive it. */
  files: z.array(z.string()).optional(),
  /** Nothing but these files may use it. */
  isFilesOnly: z.boolean().optional(),
});

export type SecretDestination = z.infer<typeof secretDestination>;

type ValueOf = (name: string) => unknown;

export function destinationOf(
  secret: string,
  definitions: ReadonlyMap<string, ParameterDefinition>,
  valueFor: ValueOf,
  files: string[] = [],
): SecretDestination {
  const { bound_to, referenced_by: list } = definitions.get(secret) ?? {};
  if (files.length > 0 && (bound_to ?? list) === undefined)
    return { values: {}, references: {}, files, isFilesOnly: true };
  const names = bound_to ?? (list === undefined ? possibleTargets(definitions) : []);
  return {
    values: Object.fromEntries(names.map((name) => [name, JSON.stringify(valueFor(name) ?? null)])),
    references: list === undefined ? {} : { [list]: referringEntries(valueFor(list)) },
    ...(files.length > 0 && { files }),
  };
}

export function isForFilesOnly(destinations: readonly SecretDestination[]): boolean {
  return destinations.some(({ isFilesOnly }) => isFilesOnly);
}

/** The parameters that differ from the closest destination; empty if the secret may be used. */
export function changedTargets(
  destinations: readonly SecretDestination[],
  valueFor: ValueOf,
  isChecked: (name: string) => boolean = () => true,
): string[] {
  const changes = destinations.map(({ values, references }) =>
    [
      ...Object.entries(values).filter(
        ([name, json]) => JSON.stringify(valueFor(name) ?? null) !== json,
      ),
      ...Object.entries(references).filter(([name, allowed]) =>
        referringEntries(valueFor(name)).some((entry) => !allowed.includes(entry)),
      ),
    ]
      .map(([name]) => name)
      .filter(isChecked),
  );
  return changes.sort((a, b) => a.length - b.length)[0] ?? ['the destination'];
}

export function withheldText(pack: string, name: string, changed: readonly string[]): string {
  return `The secret ${pack}.${name} is withheld, because it was entered for a different value of ${changed.join(' and ')}. Enter it again for this node, or for the scope that sets the new value.`;
}

/** Such as `host=127.0.0.1 port=6379`. */
export function destinationText({ values, references, files = [] }: SecretDestination): string {
  const words = Object.entries(values)
    .filter(([, json]) => !['""', 'false', 'null'].includes(json))
    .map(([name, json]) => `${name}=${JSON.parse(json)}`);
  const targets = Object.values(references)
    .flat()
    .map((entry) => JSON.parse(entry)[0]);
  return redactCredentials([...words, ...targets, ...files].join(' ')) || 'no target';
}

/** Without `bound_to`, anything but a threshold may name the destination. */
function possibleTargets(definitions: ReadonlyMap<string, ParameterDefinition>): string[] {
  const overrideLists: readonly string[] = Object.values(OVERRIDE_PARAMETERS);
  return [...definitions]
    .filter(
      ([name, { secret, unit }]) => !secret && unit === undefined && !overrideLists.includes(name),
    )
    .map(([name]) => name);
}

/** Options that affect neither the request nor the text reported from its response. */
const HARMLESS_OPTION = /^(?:name|expect|timeout|slow)=/;

export function referringEntries(list: unknown): string[] {
  return [list ?? []]
    .flat()
    .map((line) =>
      JSON.stringify(splitTarget(String(line)).filter((word) => !HARMLESS_OPTION.test(word))),
    )
    .filter((entry) => entry.includes('${'));
}
