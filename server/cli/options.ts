import { z } from 'zod';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';

/** A required option with a value, which the help shows as `<placeholder>`. */
export function text(placeholder: string, description: string) {
  return z.string().meta({ placeholder, description });
}

export function repeated(placeholder: string, description: string) {
  return z.array(z.string()).meta({ placeholder, description: `${description} Repeatable.` });
}

export function flag(description: string) {
  return z.boolean().default(false).describe(description);
}

/** In milliseconds. */
export function duration(description: string) {
  return z
    .string()
    .transform(parseDuration)
    .pipe(z.number(`expected ${DURATION_FORM}`))
    .meta({ placeholder: 'duration', description });
}

export function integerUpTo(max: number, description: string) {
  const error = `expected an integer from 1 to ${max}`;
  return z
    .string()
    .regex(/^[1-9]\d*$/, error)
    .transform(Number)
    .pipe(z.number().max(max, error))
    .describe(description);
}

export const revisionArgument = z
  .string()
  .regex(/^\d{1,9}$/, 'expected a revision number, such as 12')
  .transform(Number);

export const jsonOption = flag('Print JSON, for scripts.');

/** The options of every command that acts on an existing server. */
export const SERVER_OPTIONS = {
  data: text('dir', 'Data directory of the server.').optional(),
  remote: flag('Use OPSBRO_URL or the stored login, even on a server host.'),
  json: jsonOption,
};

export const SCOPED_OPTIONS = {
  ...SERVER_OPTIONS,
  scope: text('scope', 'Scope: global (the default), or a zone such as zone:lyon.').default(
    'global',
  ),
};

export const parameterScopeOption = text(
  'scope',
  'Scope: global (the default), zone:NAME, group:NAME or node:NAME.',
).default('global');

export const reasonOption = text('text', 'Reason, recorded in the history.');

export const databaseUrlFileOption = text(
  'file',
  "File that contains the PostgreSQL connection string. Default: the server's DATABASE_URL.",
).optional();
