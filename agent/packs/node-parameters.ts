import { decodeLossless } from '@/agent/platform/lossless-text';
import { outranks } from '@/common/base/pack';
import { valueAt } from '@/common/base/yaml-as-typed';
import type { NodeSecret } from '@/common/packs/parameters/node-settings';
import { BINARY_MARK } from '@/common/packs/parameters/pack-secret';
import {
  overrideRefusal,
  overridesFile,
  overridesOf,
} from '@/common/packs/parameters/parameter-overrides';
import {
  matchingScopes,
  type ScopedNode,
  scopeLabel,
} from '@/common/packs/parameters/parameter-scope';
import {
  changedTargets,
  isForFilesOnly,
  withheldText,
} from '@/common/packs/parameters/secret-destination';
import type { PackParameter } from './pack-tree';
import type { GoodRead } from './read-last-good';
import { type ParameterEntry, type ParametersContext, readParameters } from './read-parameters';
import { schemaError } from './schema-error';
import type { YamlText } from './yaml-text';

/** Validates the values of all groups and nodes, and returns this node's in ascending precedence. */
export function readOverrides(
  yaml: YamlText,
  around: Omit<ParametersContext, 'isOriginal'>,
  node: ScopedNode | undefined,
): GoodRead<readonly ParameterEntry[]> {
  const fault = schemaError(overridesFile, yaml.value, yaml.at);
  if (fault !== undefined) return { read: undefined, faults: [fault] };
  const faults: string[] = [];
  const overrides = overridesOf(yaml.value).map(({ scope, keys, values }) => {
    const at: YamlText['at'] = (below) => yaml.at([...keys, ...below]);
    const spellings = valueAt(yaml.spellings, keys);
    const read = readParameters(
      { ...yaml, value: values, spellings, at },
      { ...around, isOriginal: false },
    );
    faults.push(...read.faults);
    const entries = read.entries.filter(({ name, definition, place }) => {
      const refusal =
        definition === around.known.get(name)
          ? overrideRefusal(name, definition)
          : `${name}: expected a value, not a definition`;
      if (refusal !== undefined) faults.push(`${place}: ${refusal}.`);
      return refusal === undefined;
    });
    return {
      scope,
      entries: entries.map((entry) => ({
        ...entry,
        place: placeIn(entry.place, scope),
      })),
    };
  });
  const own = node === undefined ? [] : matchingScopes(overrides, node);
  return { read: own.flatMap(({ entries }) => entries), faults };
}

/**
 * Adds the secrets from the server. Their destinations are checked here too, because a revision
 * can arrive without them, such as from a peer.
 */
export function withSecrets(
  parameters: readonly PackParameter[],
  secrets: readonly NodeSecret[],
): PackParameter[] {
  const secretOf = (name: string): NodeSecret | undefined =>
    secrets.find((each) => each.name === name);
  const named = (name: string): PackParameter | undefined =>
    parameters.find((each) => each.name === name);
  return parameters.map((parameter) => {
    const secret = secretOf(parameter.name);
    if (secret === undefined) return parameter;
    const changed = changedTargets(
      secret.destinations,
      (name) => secretOf(name)?.value ?? named(name)?.value,
      // The host's owner can read the secret anyway, and so may choose its target.
      (name) => named(name)?.level !== 'local',
    );
    const mismatch = changed.length > 0 ? withheldText(secret.pack, secret.name, changed) : '';
    return withSecret(parameter, secret, secret.problem || mismatch);
  });
}

function withSecret(parameter: PackParameter, secret: NodeSecret, withheld: string): PackParameter {
  const { name, definition, value, place, hides } = parameter;
  const level = secret.scope === 'global' ? 'global' : 'zone';
  if (outranks(parameter.level, level)) return parameter;
  return {
    name,
    definition: { ...definition, secret: true },
    value: secret.value ?? '',
    level,
    place: placeIn('secret store', secret.scope),
    hides: [{ level: parameter.level, place, value }, ...hides],
    ...(withheld === '' ? forRules(secret) : { withheld, value: '' }),
  };
}

/** A secret that is bound only to files is kept from collectors, which could send it anywhere. */
function forRules({ pack, name, value, destinations }: NodeSecret): Partial<PackParameter> {
  const bytes = value?.startsWith(BINARY_MARK) ? Buffer.from(value.slice(1), 'base64') : undefined;
  const stored = {
    files: destinations.flatMap(({ files = [] }) => files),
    reveal: () => (bytes === undefined ? (value ?? '') : decodeLossless(bytes)),
  };
  if (bytes !== undefined) {
    const withheld = `The secret ${pack}.${name} is binary, so it can only be written to a file.`;
    return { stored, withheld, value: '' };
  }
  if (!value || !isForFilesOnly(destinations)) return { stored };
  const withheld = `The secret ${pack}.${name} was entered for files, commands or downloads. To use it elsewhere too, add bound_to to its definition and enter it again.`;
  return { stored, withheld, value: '' };
}

function placeIn(place: string, scope: string): string {
  return `${place} (${scope.startsWith('node:') ? 'node' : scopeLabel(scope)})`;
}
