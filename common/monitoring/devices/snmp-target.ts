import { z } from 'zod';

export const AUTH_PROTOCOLS = ['sha', 'sha224', 'sha256', 'sha384', 'sha512', 'md5'] as const;
/** `aes256` extends its key as Net-SNMP does, `aes256-cisco` as Cisco does. */
export const PRIVACY_PROTOCOLS = ['aes', 'aes256', 'aes256-cisco'] as const;

const SNMP_PORT = 161;
const HOST_NAME = /^[a-z\d_](?:[\w.-]{0,251}[a-z\d])?$/i;

/** Reads `host`, `host:port`, an IPv6 address or `[IPv6]:port`. */
export function parseDeviceAddress(text: string): { host: string; port: number } | undefined {
  if (z.ipv6().safeParse(text).success) return { host: text, port: SNMP_PORT };
  const [, ipv6, name = '', digits] = /^(?:\[(.+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const port = digits === undefined ? SNMP_PORT : Number(digits);
  if (port < 1 || port > 65_535) return undefined;
  if (ipv6 !== undefined)
    return z.ipv6().safeParse(ipv6).success ? { host: ipv6, port } : undefined;
  const isValid = /^[\d.]+$/.test(name) ? z.ipv4().safeParse(name).success : HOST_NAME.test(name);
  return isValid ? { host: name, port } : undefined;
}

export const deviceAddress = z
  .string()
  .trim()
  .max(300)
  .refine(
    (text) => parseDeviceAddress(text) !== undefined,
    'expected one host name or IP address with an optional port, such as 10.0.0.2 or switch-1:161',
  );

const password = z.string().min(8, 'SNMPv3 passwords have at least 8 characters').max(256);

export const snmpCredentials = z.discriminatedUnion('version', [
  z.strictObject({
    version: z.enum(['1', '2c']),
    community: z.string().min(1, 'expected the read-only community').max(256),
  }),
  z.strictObject({
    version: z.literal('3'),
    user: z.string().min(1, 'expected the SNMPv3 user name').max(32),
    authProtocol: z.enum(AUTH_PROTOCOLS).default('sha'),
    authPassword: password,
    privacyProtocol: z.enum(PRIVACY_PROTOCOLS).default('aes'),
    /** Without it, messages are authenticated but not encrypted. */
    privacyPassword: password.optional(),
    context: z.string().max(32).default(''),
  }),
]);

export type SnmpCredentials = z.output<typeof snmpCredentials>;

export const snmpTarget = z.strictObject({ address: deviceAddress, credentials: snmpCredentials });

export type SnmpTarget = z.output<typeof snmpTarget>;
