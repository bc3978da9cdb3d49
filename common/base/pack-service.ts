import { z } from 'zod';

/** One DNS label. */
export const serviceName = z
  .string()
  .regex(
    /^[a-z](?:[a-z0-9-]{0,61}[a-z0-9])?$/,
    'expected up to 63 lower-case letters, digits and -, such as web-shop',
  );

/** `nginx` for nginx.service and nginx.socket; `postgresql@` for every instance of a template. */
export const unitNames = z
  .array(
    z
      .string()
      .regex(/^[\w:.-]{1,128}@?$/, 'expected the name of a systemd unit, such as nginx')
      .transform((name) => name.replace(/\.service$/, '')),
  )
  .max(32);

/** The key `service` of `pack.yaml`. */
export const packService = z.strictObject({
  /** The pack's check that reports whether the service responds. */
  check: z.string().min(1).max(128),
  units: unitNames.default([]),
});

export type PackService = z.output<typeof packService>;

/** Also matches versions, such as `postgresql-16.service`, and the instances of a listed template. */
export function isOneOfUnits(unit: string, units: readonly string[]): boolean {
  const [, name = '', instance = ''] = /^(.+?)(?:(@).*|-\d+)?\.(?:service|socket)$/.exec(unit) ?? [];
  return units.includes(`${name}${instance}`) || units.includes(unit.replace(/\.service$/, ''));
}
