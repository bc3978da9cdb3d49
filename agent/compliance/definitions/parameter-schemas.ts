import { z } from 'zod';

/** Parameter schemas shared by all rule types. */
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
  .union([z.string(), z.number().refine(isSelected, QUOTES)])
  .transform((value) => String(value).replace(/^0o/, '0'))
  .pipe(z.string().regex(OCTAL, 'expected permissions such as 644'))
  .transform((digits) => Number.parseInt(digits, 8));

/** 0777 in YAML 1.1. All other such values give the group more permissions than the owner. */
const READ_AS_DECIMAL = 511;

function isSelected(value: number): boolean {
  if (!OCTAL.test(String(value))) return false;
  const [owner = 0, group = 0, others = 0] = [...String(value).slice(-3)].map(Number);
  const isNested = (group & ~owner) === 0 && (others & ~group) === 0;
  return isNested && owner >= 4 && value !== READ_AS_DECIMAL;
}

/** YAML and chown read `+33` as the number 33. */
export function unsignedText(value: string | number): string {
  return String(value).replace(/^\+(?=\d+$)/, '');
}

/** Rejects names that a program could parse as an option. */
export const accountName = z
  .union([z.string(), z.number()])
  .transform(unsignedText)
  .pipe(
    z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_.-]{0,31}\$?$/, 'expected a name such as www-data'),
  );

/** Accepts `true`, and `yes` or `"true"` for values that arrive as strings. */
export const yesOrNo = z.union([
  z.boolean(),
  z.stringbool({
    truthy: ['true', 'yes'],
    falsy: ['false', 'no'],
  }),
]);

/** A file name in a drop-in directory. cron and sudo ignore names with dots. */
export const entryName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/, 'expected a name such as nightly-backup');

/** One field of a line in a columnar file. */
export const column = z
  .string()
  .regex(/^[^\s#\0][^\s\0]{0,1023}$/, 'expected one word without spaces');

/** Gives a parameter a multi-line input in the rule form. */
export const MULTILINE = { multiline: true } as const;

export const oneLine = z.string().regex(/^[^\n\0]{1,4096}$/, 'expected one line');

export const present = yesOrNo.default(true).describe('Set to false to remove it.');

export const mountPoint = path
  .regex(/^\/[^\s\\]+$/, 'expected a path without spaces')
  .describe('Existing mount point, such as /srv/data.');

export const accountId = z.coerce.number().int().min(0).max(4_294_967_294);

/** A whole number. A reference gives it as text, and an empty one must not be read as zero. */
export function count(min: number, max: number): z.ZodType<number> {
  const error = `expected a whole number from ${min} to ${max}`;
  return z
    .union([z.int(error), z.string().regex(/^\d+$/, error).transform(Number)], error)
    .refine((value) => value >= min && value <= max, error);
}

/** Owner, group and permissions. Omitted ones are unchanged. */
export const rightsSchema = {
  owner: accountName.optional().describe('Owner name or UID.'),
  group: accountName.optional().describe('Group name or GID.'),
  permissions: permissions.optional().describe('Octal mode, such as 644.'),
};

export type DesiredPermissions = z.output<z.ZodObject<typeof rightsSchema>>;

export const serviceName = z
  .string()
  .regex(/^[A-Za-z0-9][\w.@:$\\-]{0,250}$/, 'expected the name of a service, such as ssh');
