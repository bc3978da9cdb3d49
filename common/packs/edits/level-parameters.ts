import { isMap, stringify, visit } from 'yaml';
import { AppError } from '@/common/base/errors';
import { isDefinition, parameterDefinition } from '@/common/base/parameter';
import { spelledValue, typedDocument, typedValue } from '@/common/base/yaml-as-typed';
import { SECRET_PLACEHOLDER } from '../parameters/pack-secret';

export const PARAMETERS_FILE = 'parameters.yaml';

/**
 * Merges one level's parameter values into another's file. For a parameter defined there, the value
 * becomes its default. Preserves all other content and comments.
 * @throws {AppError} CONFLICT for invalid YAML
 */
export function withParameters(text: string, values: string): string {
  const document = typedDocument(text);
  const given: unknown = spelledValue(values) ?? {};
  if (document.errors.length > 0 || typeof given !== 'object' || given === null) {
    throw new AppError('CONFLICT', `${PARAMETERS_FILE} is invalid: fix it first.`);
  }
  const present: Record<string, unknown> = Object(typedValue(text, { merge: true }));
  for (const [name, value] of Object.entries(given)) {
    const isValue = value !== null && !isDefinition(value);
    document.setIn(
      isValue && isMap(document.get(name)) && isDefinition(present[name])
        ? [name, 'default']
        : [name],
      value,
    );
  }
  return document.toString({ lineWidth: 0 });
}

export interface CommentedParameter {
  readonly name: string;
  readonly help: string;
  readonly unit?: string | undefined;
  /** Empty for a secret. */
  readonly value: unknown;
}

/** A file with every parameter commented out. */
export function parametersAsComments(
  title: string,
  parameters: readonly CommentedParameter[],
): string {
  const lines = [`# ${title}; uncomment a line to set its value.`];
  for (const { name, help, unit, value } of parameters) {
    const written = stringify({ [name]: value }).trimEnd();
    lines.push('', `# ${help}${unit === undefined ? '' : ` (${unit})`}`);
    lines.push(...written.split('\n').map((line) => `#${line}`));
  }
  return `${lines.join('\n')}\n`;
}

/** The parameters defined in a pack's `parameters.yaml`. */
export function parametersDefined(definitions: string): readonly CommentedParameter[] {
  const defined: unknown = typedValue(definitions) ?? {};
  return Object.entries(Object(defined)).flatMap(([name, definition]) => {
    const read = parameterDefinition.safeParse(definition).data;
    if (read === undefined) return [];
    const { help, unit, secret } = read;
    return [{ name, help, unit, value: secret === true ? '' : read.default }];
  });
}

/** Secrets stay with their pack, and agents of version 0.1.0 reject the keys that describe them. */
export function forCopy(text: string): string {
  if (!text.includes('secret')) return text;
  const document = typedDocument(text);
  visit(document, {
    Map(_, definition) {
      if (definition.get('secret') !== true) return;
      for (const key of ['bound_to', 'referenced_by', 'multiline']) definition.delete(key);
    },
    Scalar(_, node) {
      if (typeof node.value === 'string') node.value = node.value.replace(SECRET_PLACEHOLDER, '');
    },
  });
  return document.toString({ lineWidth: 0 });
}
