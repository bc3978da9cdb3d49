import { z } from 'zod';

/** The forms that parameters of rules have, whatever the rule. */
export const path = z
  .string()
  .max(4_096)
  .regex(/^\/[^\0]*$/, 'expected an absolute path, such as /etc/motd');

const OCTAL = /^0?[0-7]{3,4}$/;
const QUOTES =
  'expected permissions in quotes, such as "0644": YAML can misread unquoted octal numbers';

/**
 * `644`, `0644` or `"0644"`: the digits are the mode. `parseYaml` turns octal literals into strings.
 * An implausible number such as 420 (0644 in decimal) is rejected.
 */
const permissions = z
  .union([z.string(), z.number().refine(isMeant, QUOTES)])
  .transform((value) => String(value).replace(/^0o/, '0'))
  .pipe(z.string().regex(OCTAL, 'expected permissions such as 644'))
  .transform((digits) => Number.parseInt(digits, 8));

/** 0777 in YAML 1.1; all others like it allow the group more than the owner. */
const READ_AS_DECIMAL = 511;

function isMeant(value: number): boolean {
  if (!OCTAL.test(String(value))) return false;
  const [owner = 0, group = 0, others = 0] = [...String(value).slice(-3)].map(Number);
  const isNested = (group & ~owner) === 0 && (others & ~group) === 0;
  return isNested && owner >= 4 && value !== READ_AS_DECIMAL;
}

/** No name that a program would take for an option. */
export const accountName = z
  .union([z.string(), z.number()])
  .transform(String)
  .pipe(
    z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_.-]{0,31}\$?$/, 'expected a name such as www-data'),
  );

/** `true`, and `yes` or `"true"` where a value came through a text. */
export const yesOrNo = z.union([
  z.boolean(),
  z.stringbool({
    truthy: ['true', 'yes'],
    falsy: ['false', 'no'],
  }),
]);

/** Of a file in a directory that a program reads whole; cron and sudo pass over names with dots. */
export const entryName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/, 'expected a name such as nightly-backup');

/** A line of a file with columns, of which this is one. */
export const column = z
  .string()
  .regex(/^[^\s#\0][^\s\0]{0,1023}$/, 'expected one word without spaces');

export const oneLine = z.string().regex(/^[^\n\0]{1,4096}$/, 'expected one line');

export const present = yesOrNo.default(true).describe('Set to false to remove it.');

export const mountPoint = path
  .regex(/^\/[^\s\\]+$/, 'expected a path without spaces')
  .describe('Existing mount point, such as /srv/data.');

export const accountId = z.coerce.number().int().min(0).max(4_294_967_294);

/** Owner, group and permissions, each of them as it is where it is left out. */
export const rightsSchema = {
  owner: accountName.optional().describe('Owner name or UID.'),
  group: accountName.optional().describe('Group name or GID.'),
  permissions: permissions.optional().describe('Octal mode, such as 644.'),
};

export type WantedRights = z.output<z.ZodObject<typeof rightsSchema>>;
