import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';
import {
  CHANNEL_KIND_NAMES,
  type ChannelField,
  type ChannelKind,
  type ChannelKindName,
  type ChannelValues,
  type FieldProblem,
} from './channel-kind';
import { CHANNEL_KINDS } from './channel-kinds';
import { readChannelUrl } from './channel-url';
import { TEXT_FIELDS, textProblem } from './text/text-fields';

/** Channel configuration, from `parseChannelUrl` or a form. */
export interface ChannelSettings {
  readonly kind: ChannelKindName;
  /** Includes secrets. Store encrypted and expose only through `withoutSecrets`. */
  readonly values: ChannelValues;
}

/** Validates form input, with errors per field. */
export const channelSettings = z
  .strictObject({
    kind: z.enum(CHANNEL_KIND_NAMES),
    values: z.record(z.string().max(64), z.string().max(16_384)),
  })
  .transform((settings) => ({ ...settings, values: tidied(settings) }))
  .superRefine((settings, context) => {
    for (const { field, problem } of problemsOf(settings)) {
      context.addIssue({ code: 'custom', message: problem, path: ['values', field] });
    }
  });

/**
 * Parses a URL such as `slack://xoxb:…@alerts`, a shoutrrr or Apprise URL, or the service's own.
 * @throws {AppError} with the cause, never with a secret
 */
export function parseChannelUrl(text: string): ChannelSettings {
  const url = readChannelUrl(text);
  const kind = kindOf(url.scheme, text.trim());
  const settings = { kind: kind.name, values: kind.read(url) };
  const read = { kind: kind.name, values: tidied(settings) };
  const [first] = problemsOf(read);
  if (first !== undefined) throw new AppError('INVALID', `${kind.label}: ${first.problem}`);
  return read;
}

/** Inverse of `parseChannelUrl`. Includes secrets but not templates. */
export function formatChannelUrl({ kind, values }: ChannelSettings): string {
  return CHANNEL_KINDS[kind].write(values);
}

/** A channel's destination, for lists, logs and errors: `Slack, #alerts`. */
export function describeChannel({ kind, values }: ChannelSettings): string {
  const { label, target } = CHANNEL_KINDS[kind];
  return `${label}, ${target(values)}`;
}

/** Settings that are safe to send to a form. Secrets are listed by name only. */
export function withoutSecrets({ kind, values }: ChannelSettings): {
  readonly kind: ChannelKindName;
  readonly values: ChannelValues;
  readonly secrets: readonly string[];
} {
  const isSecret = new Set(secretFields(kind));
  const open = Object.entries(values).filter(([name]) => !isSecret.has(name));
  return {
    kind,
    values: Object.fromEntries(open),
    secrets: Object.keys(values).filter((name) => isSecret.has(name)),
  };
}

/** All form fields: type-specific settings and custom templates. */
export function fieldsOf(kind: ChannelKindName): readonly ChannelField[] {
  return [...CHANNEL_KINDS[kind].fields, ...TEXT_FIELDS];
}

function secretFields(kind: ChannelKindName): string[] {
  return CHANNEL_KINDS[kind].fields.filter(({ isSecret }) => isSecret).map(({ name }) => name);
}

/** Strings to redact: secrets and their parts, such as a webhook's last path segment. */
export function secretsOf({ kind, values }: ChannelSettings): readonly string[] {
  return secretFields(kind)
    .flatMap((name) => [values[name] ?? '', ...(values[name] ?? '').split(/[/?&=:]/)])
    .filter((word) => word.length >= 8 && !/^[\w.-]+\.(com|us|cn)$/.test(word))
    .sort((one, other) => other.length - one.length);
}

/** Trims values and drops empty and unknown fields. */
function tidied({ kind, values }: ChannelSettings): ChannelValues {
  const pairs = fieldsOf(kind).flatMap(({ name, choices }) => {
    const value = Object.hasOwn(values, name) ? (values[name] ?? '').trim() : '';
    return value === '' || value === choices?.[0] ? [] : [[name, value] as const];
  });
  return Object.fromEntries(pairs);
}

function problemsOf({ kind, values }: ChannelSettings): FieldProblem[] {
  const { problem } = CHANNEL_KINDS[kind];
  const wrong = fieldsOf(kind).flatMap((field) => {
    const found = problemOf(field, values[field.name] ?? '');
    return found === undefined ? [] : [{ field: field.name, problem: found }];
  });
  const together = wrong.length === 0 ? problem?.(values) : undefined;
  return together === undefined ? wrong : [together];
}

function problemOf(field: ChannelField, value: string): string | undefined {
  const { label, choices, form, expected, isOptional, example } = field;
  if (value === '') {
    const isNeeded = isOptional !== true && choices === undefined;
    return isNeeded ? `“${label}” is required; expected ${expected ?? example}.` : undefined;
  }
  if (choices !== undefined && !choices.includes(value)) {
    return `“${label}” must be one of ${choices.join(', ')}.`;
  }
  if (field.isLong) return textProblem(field, value);
  if (/\p{Cc}/u.test(value)) return `“${label}” must not contain control characters.`;
  if (form === undefined || form.test(value)) return undefined;
  return `“${label}” is invalid; expected ${expected}.`;
}

function kindOf(scheme: string, text: string): ChannelKind {
  const kinds = Object.values(CHANNEL_KINDS);
  const known = kinds.find(({ schemes, pasted }) => schemes.includes(scheme) || pasted?.test(text));
  if (known !== undefined) return known;
  if (/^https?$/.test(scheme)) {
    const problem = `This URL does not match a supported service. For a custom webhook, use webhook+${scheme}://…`;
    throw new AppError('INVALID', problem);
  }
  const schemes = kinds.map((kind) => kind.schemes[0] ?? '');
  const near = nearest(scheme.slice(0, 20), schemes);
  const hint =
    near === undefined ? `expected one of ${schemes.join(', ')}` : `did you mean ${near}://`;
  throw new AppError(
    'INVALID',
    `Unknown channel type ${scheme.slice(0, 20)}://; ${hint}${near === undefined ? '.' : '?'}`,
  );
}
