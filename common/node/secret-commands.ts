import { readCompliance } from '@/common/compliance/read-compliance';
import { documentOf } from '@/common/packs/parameters/secret-files';
import { hashOfText } from './text-hash';

/** A rule's parameters and variables, before their references are filled. */
export interface WrittenRule {
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly variables: Readonly<Record<string, string>>;
}

/** The value of a pack's parameter; `undefined` for a secret. */
type PublicValueOf = (name: string) => unknown;

/** The keys of a `command` rule that may contain a secret. */
export const SECRET_COMMAND_KEYS: readonly string[] = ['environment', 'stdin', 'probe_stdin'];
/** The keys that decide what receives the secret, and what happens to it. */
const BOUND_KEYS = ['run', 'probe', 'user', 'directory', ...SECRET_COMMAND_KEYS];

/**
 * The target to which a secret is bound, such as `command psql (3f…)`. It changes with the command
 * and the parameters that it refers to, except those in `once_per_zone`, which every release changes.
 */
export function commandTarget(
  { parameters, variables }: WrittenRule,
  valueFor: PublicValueOf,
): string {
  const written = [variables, ...BOUND_KEYS.map((key) => parameters[key] ?? null)].map(sorted);
  const released = parametersIn(parameters.once_per_zone);
  const values = parametersIn(written)
    .filter((name) => !released.includes(name))
    .map((name) => [name, valueFor(name) ?? null]);
  const [program] = String([parameters.run].flat()[0])
    .trim()
    .split(/\s+(?![^{]*\}\})/, 1);
  return `command ${program} (${hashOfText(JSON.stringify([written, values])).slice(0, 24)})`;
}

export function usesSecret({ parameters }: WrittenRule, secret: string): boolean {
  return parametersIn(SECRET_COMMAND_KEYS.map((key) => parameters[key])).includes(secret);
}

/**
 * The targets of the `command` rules that receive a secret.
 * @param texts the pack's files by their path within it
 */
export function secretCommandsOf(
  secret: string,
  texts: ReadonlyMap<string, string>,
  valueFor: PublicValueOf,
): string[] {
  const targets = writtenRules('command', texts)
    .filter((rule) => usesSecret(rule, secret))
    .map((rule) => commandTarget(rule, valueFor));
  return [...new Set(targets)].sort();
}

/** Each environment of a pack's rules of one type. */
export function writtenRules(wanted: string, texts: ReadonlyMap<string, string>): WrittenRule[] {
  return [...texts]
    .filter(([path]) => /^compliance\/.*\.ya?ml$/.test(path))
    .flatMap(([name, text]) => {
      const whole = documentOf(text);
      const original: unknown = Object(whole).compliance;
      const root = original === undefined ? undefined : 'compliance';
      const read = readCompliance({ document: original ?? whole, root, name });
      return 'rules' in read ? read.rules.filter(({ type }) => type === wanted) : [];
    })
    .flatMap(({ environments, variables }) =>
      environments.map(({ parameters }) => ({ parameters, variables })),
    );
}

function parametersIn(value: unknown): string[] {
  const names = JSON.stringify(value ?? null).match(/(?<=parameters\.)[\w-]+/g);
  return [...new Set(names)].sort();
}

/** The order of a mapping's keys has no effect. */
function sorted(value: unknown): unknown {
  const isMapping = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isMapping ? Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)) : value;
}
