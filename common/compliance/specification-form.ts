import { z } from 'zod';
import { type DefinitionProblem, definitionProblem } from '@/common/base/definition-schema';

type Mapping = Readonly<Record<string, unknown>>;

/** A rule file in the original's form. */
interface Translation {
  readonly document: Mapping;
  /** Its only rule was written at the top level, as an installer. */
  readonly isInstaller: boolean;
}

const names = z.union([z.string().transform((name) => [name]), z.array(z.string())]);

const packagesRule = z
  .strictObject({
    name: names,
    status: z.enum(['installed', 'not-installed']).default('installed'),
  })
  .transform(({ name, status }) => ({
    package: { packages: name, installed: status === 'installed' },
  }));

const SERVICE_STATES = {
  started: { running: true },
  stopped: { running: false },
  enabled: { enabled: true },
  disabled: { enabled: false },
} as const;

const servicesRule = z
  .strictObject({ name: z.string(), status: z.enum(['started', 'stopped', 'enabled', 'disabled']) })
  .transform(({ name, status }) => ({ service: { service: name, ...SERVICE_STATES[status] } }));

const RULE_FORMS = { packages: packagesRule, services: servicesRule } as const;

const installerEnvironments = z.array(
  z
    .strictObject({ name: z.unknown().optional(), if: z.unknown().optional(), packages: names })
    .transform(({ packages, ...rest }) => ({ ...rest, parameters: { packages } })),
);

/**
 * Translates the forms of the OpsBro specification into the form of the original's packs: `if`,
 * `display_name`, `installor`, top-level `variables` and `environments`, `packages` and `services`.
 */
export function translateSpecification(
  source: unknown,
  root: string,
): Translation | { readonly problem: DefinitionProblem } {
  const placeholder = findPlaceholder(pick(source, EVALUATED_KEYS), []);
  if (placeholder !== undefined) return { problem: placeholder };
  const {
    if: condition,
    display_name: title,
    variables,
    environments,
    ...rest
  } = withOurNames(source) as Mapping;
  if (condition !== undefined && rest.verify_if !== undefined)
    return { problem: { path: ['if'], message: 'expected either if or verify_if, found both' } };
  const head = {
    ...rest,
    name: title ?? rest.name ?? undefined,
    verify_if: condition ?? rest.verify_if,
  };
  const hasRules = rest.rule !== undefined || rest.rules !== undefined;

  if (root !== 'installor' && environments === undefined) return translateRules(head, variables);
  if (hasRules) {
    const message = 'expected either environments or rules, found both';
    return { problem: { path: ['environments'], message } };
  }
  return translateInstaller(head, variables, environments);
}

function translateInstaller(
  head: Mapping,
  variables: unknown,
  environments: unknown,
): Translation | { readonly problem: DefinitionProblem } {
  const read = z.object({ environments: installerEnvironments }).safeParse({ environments });
  if (!read.success) return { problem: definitionProblem(read.error, 'an environment') };
  const why = head.note ?? undefined;
  const rule = { type: 'package', name: 'install', why, variables, ...read.data };
  const document = { mode: 'enforce', ...head, verify_if: head.verify_if ?? true, rule };
  return { document, isInstaller: true };
}

function translateRules(
  head: Mapping,
  variables: unknown,
): Translation | { readonly problem: DefinitionProblem } {
  const isList = Array.isArray(head.rules);
  const rules: unknown[] = [];
  for (const [at, rule] of (isList ? (head.rules as unknown[]) : [head.rule]).entries()) {
    const translated = translateRule(rule, variables, isList ? ['rules', at] : ['rule']);
    if ('problem' in translated) return translated;
    rules.push(translated.rule);
  }
  return {
    document: { ...head, ...(isList ? { rules } : { rule: rules[0] }) },
    isInstaller: false,
  };
}

function translateRule(
  source: unknown,
  variables: unknown,
  keys: readonly PropertyKey[],
): { readonly rule: unknown } | { readonly problem: DefinitionProblem } {
  if (!isMapping(source)) return { rule: source };
  const rule = isMapping(variables)
    ? { ...source, variables: { ...variables, ...Object(source.variables) } }
    : source;
  for (const [key, form] of Object.entries(RULE_FORMS)) {
    const { [key]: parameters, ...rest } = rule as Mapping;
    if (parameters === undefined) continue;
    const read = form.safeParse(parameters);
    if (read.success) return { rule: { ...rest, ...read.data } };
    const { path, message } = definitionProblem(read.error, key);
    return { problem: { path: [...keys, key, ...path], message } };
  }
  return { rule };
}

/** The original calls Red Hat Enterprise Linux `redhat`; the collector reports `rhel`. */
function withOurNames(value: unknown): unknown {
  if (typeof value === 'string')
    return value.replace(/(linux\.distribution\}\} *[!=]= *)(['"])redhat\2/g, "$1'rhel'");
  if (Array.isArray(value)) return value.map(withOurNames);
  if (!isMapping(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withOurNames(each)]));
}

const EVALUATED_KEYS = ['if', 'verify_if', 'variables', 'environments', 'rule', 'rules'];
const LITERAL_KEYS = ['name', 'title', 'why', 'post_commands'];

function pick(source: unknown, keys: readonly string[]): Mapping {
  return Object.fromEntries(keys.map((key) => [key, Object(source)[key]]));
}

function findPlaceholder(
  value: unknown,
  path: readonly PropertyKey[],
): DefinitionProblem | undefined {
  if (typeof value === 'string' && /\{\{\s*\}\}/.test(value)) {
    const message =
      '{{}} is an empty placeholder; name a value, such as {{collector.system.hostname}}';
    return { path, message };
  }
  if (typeof value !== 'object' || value === null) return undefined;
  return Object.entries(value)
    .filter(([key]) => !LITERAL_KEYS.includes(key))
    .map(([key, each]) => findPlaceholder(each, [...path, key]))
    .find((problem) => problem !== undefined);
}

function isMapping(value: unknown): value is Mapping {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  );
}
