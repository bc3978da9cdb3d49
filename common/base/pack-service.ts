import { z } from 'zod';
import { PROBE_REQUESTS, probeRequest } from './probe-requests';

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

const PORT_EXPECTED =
  'expected a port from 1 to 65535, or a parameter such as "{{parameters.port}}"';
const PORT_PARAMETER = /^\{\{\s*parameters\.([\w-]+)\s*\}\}$/;

export const portNumber = z.int().min(1).max(65_535);
/** As written in a file, where it may have quotes. */
export const writtenPort = z.union(
  [
    portNumber,
    z
      .string()
      .regex(/^\d{1,5}$/)
      .transform(Number)
      .pipe(portNumber),
  ],
  'expected a port from 1 to 65535',
);
const port = z.union([writtenPort, z.string().regex(PORT_PARAMETER, PORT_EXPECTED)], PORT_EXPECTED);

/** @returns undefined for a literal port */
export function portParameter(declared: number | string): string | undefined {
  return typeof declared === 'string' ? PORT_PARAMETER.exec(declared)?.[1] : undefined;
}

const ports = z.preprocess((value) => [value].flat(), z.array(port).max(8));

/** The key `service` of `pack.yaml`. */
export const packService = z.strictObject({
  /** Its name in DNS. Default: the pack's. */
  name: serviceName.exactOptional(),
  /** The pack's check that reports whether the service responds. */
  check: z.string().min(1).max(128),
  units: unitNames.default([]),
  /** The names of its processes, whose listening ports are the service's. */
  programs: z.array(z.string().min(1).max(64)).max(16).default([]),
  /** A collector's fact that says why it refuses other hosts, such as `redis.loopback_only`. */
  loopback_only: z
    .string()
    .regex(/^\w+(?:\.\w+)+$/, 'expected a collector and its key')
    .exactOptional(),
  /** Its usual TCP ports, in order of preference. */
  port: ports.default([]),
  /** A request that is safe on the service's port, or the ports on which HTTP and HTTPS are. */
  probe: z
    .union(
      [probeRequest, z.strictObject({ http: ports.exactOptional(), https: ports.exactOptional() })],
      `expected one of ${PROBE_REQUESTS.join(', ')}, or ports such as { http: 80, https: 443 }`,
    )
    .exactOptional(),
});

export type PackService = z.output<typeof packService>;

/** Also matches versions, such as `postgresql-16.service`, and the instances of a listed template. */
export function isOneOfUnits(unit: string, units: readonly string[]): boolean {
  const [, name = '', instance = ''] =
    /^(.+?)(?:(@).*|-\d+)?\.(?:service|socket)$/.exec(unit) ?? [];
  return units.includes(`${name}${instance}`) || units.includes(unit.replace(/\.service$/, ''));
}
