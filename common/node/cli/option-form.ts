import { z } from 'zod';

export interface OptionForm {
  /** `flag`: takes no value; `list`: repeatable. */
  readonly kind: 'flag' | 'value' | 'list';
  readonly isOptional: boolean;
  readonly help: string;
  /** The name of the value in the help, from the schema's `meta`. */
  readonly placeholder: string | undefined;
  /** The allowed values; empty if unrestricted. */
  readonly choices: readonly string[];
}

/** Derives an option's command-line form from its schema. */
export function describeOption(schema: z.ZodType): OptionForm {
  let inner = schema;
  let isOptional = false;
  let help = schema.description;
  while (inner instanceof z.ZodOptional || inner instanceof z.ZodDefault) {
    isOptional = true;
    inner = inner.def.innerType as z.ZodType;
    help ??= inner.description;
  }
  const kind = inner instanceof z.ZodBoolean ? 'flag' : 'value';
  return {
    kind: inner instanceof z.ZodArray ? 'list' : kind,
    isOptional,
    help: help ?? '',
    placeholder: z.string().optional().parse(inner.meta()?.placeholder),
    choices: inner instanceof z.ZodEnum ? inner.options.map(String) : [],
  };
}

/** `--dry-run` for `dryRun`, and `--no-start` for a flag that defaults to true. */
export function optionFlag(name: string, schema: z.ZodType): string {
  const isNegated =
    describeOption(schema).kind === 'flag' && schema.safeParse(undefined).data === true;
  return `--${isNegated ? 'no-' : ''}${kebab(name)}`;
}

export function kebab(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
