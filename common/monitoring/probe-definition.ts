import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import { isUrl } from '@/common/base/parse-url';
import { parseJsonAssertion } from './json-assertion';
import { parseStatuses } from './probe-expectations';
import {
  durationText,
  flag,
  HOST_FORM,
  scalarText,
  splitAddress,
  wholeNumber,
} from './probe-fields';
import { isSecretReference, splitHeader } from './probe-secrets';
import type { ProbeType } from './probe-types';

export const DNS_RECORDS = ['A', 'AAAA', 'CAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT'] as const;
export type DnsRecordType = (typeof DNS_RECORDS)[number];
/** Enough for several DKIM keys. */
export const TEXT_LENGTH_MAX = 4_096;
export const PROBE_TIMEOUT_MS_LIMIT = 60_000;
/** The limit of agents without `extended-probes`. Longer probes have their own requests. */
export const SHORT_PROBE_MS_MAX = 10_000;
/** As in browsers. */
export const REDIRECTS_MAX = 20;
export const HTTPS_PORT = 443;
const BODY_LENGTH_MAX = 32_768;
const LINES_MAX = 50;

const text = scalarText(TEXT_LENGTH_MAX);

function optional(isValid: (value: string) => boolean, message: string) {
  return text.refine((value) => value === '' || isValid(value), message).default('');
}

function lines(line: typeof text) {
  return z
    .array(line, 'expected a list')
    .max(LINES_MAX, `expected at most ${LINES_MAX} entries`)
    .default([]);
}

const timing = {
  timeout: durationText(1, PROBE_TIMEOUT_MS_LIMIT).default('5s'),
  /** Warn if the response is slower than this. */
  slow: durationText(1, PROBE_TIMEOUT_MS_LIMIT).exactOptional(),
};

const certificate = {
  verify: flag.default(true),
  /** A PEM file on the probing node, trusted instead of the built-in authorities. */
  ca: optional(
    (path) => path.startsWith('/'),
    'expected the absolute path of a PEM certificate file',
  ),
  /** Warn this many days before the certificate expires; 0 disables the warning. */
  certificate_days: wholeNumber(0, 365).default(14),
};

const user = optional(
  (name) => !name.includes(':'),
  'expected a user name without a colon or password',
);
const secret = optional(
  isSecretReference,
  `expected a reference to a secret, such as \${TOKEN}, because all users can read this value`,
);

const jsonAssertion = text.superRefine((assertion, context) => {
  try {
    parseJsonAssertion(assertion);
  } catch (error) {
    context.addIssue({ code: 'custom', message: messageOf(error) });
  }
});

const httpFields = z.strictObject({
  type: z.literal('http'),
  target: z
    .string('expected a URL such as https://shop.example/health')
    .regex(/^https?:\/\/[\S ]+$/i)
    .max(2 * TEXT_LENGTH_MAX, `expected at most ${2 * TEXT_LENGTH_MAX} characters`)
    .refine(isUrl, 'expected a valid URL; check its host name and port')
    .refine(
      (url) => !/ (?:https?:\/\/|\w+=)/i.test(url),
      'expected one URL without options; write a space as %20',
    )
    .refine(
      (url) => !/^\w+:[/\\]+[^/?#]*@/.test(url),
      'the URL must not contain credentials; use user and password',
    ),
  ...timing,
  /** Default: GET, or POST if there is a body. */
  method: optional(
    (method) => /^(?!CONNECT$)[A-Z]+$/.test(method),
    'expected a method such as GET, HEAD or POST',
  ),
  /** Each as `Name: value`. */
  headers: lines(
    text.refine(
      (line) => splitHeader(line) !== undefined || isSecretReference(line),
      'expected "Name: value"',
    ),
  ),
  body: scalarText(BODY_LENGTH_MAX).default(''),
  /** Whether secrets are escaped for their place in a JSON, form or XML body. */
  encode_secrets: flag.exactOptional(),
  user,
  password: secret,
  bearer: secret,
  proxy: optional(
    (url) => /^http:\/\/[^@]+$/.test(url) && isUrl(url),
    'expected a URL without credentials, such as http://proxy.example:3128',
  ),
  proxy_user: user,
  proxy_password: secret,
  expect: scalarText(200)
    .refine(
      (list) => parseStatuses(list) !== undefined,
      'expected status codes such as 200, 200-299 or 200,301',
    )
    .default('200-399'),
  contains: text.default(''),
  /** Assertions such as `status=UP`, which must all hold. */
  json: lines(jsonAssertion),
  follow: flag.default(true),
  max_redirects: wholeNumber(1, REDIRECTS_MAX).default(REDIRECTS_MAX),
  /** The name to request from the target's address, and that its certificate must match. */
  servername: text
    .refine((name) => /^(?:\w[\w.-]{0,252})?$/.test(name), 'expected a name such as shop.example')
    .exactOptional(),
  ...certificate,
});

const http = httpFields.superRefine((probe, context) => {
  const names = [
    ...probe.headers.flatMap((line) => splitHeader(line)?.name ?? []),
    ...[probe.user + probe.password, probe.bearer].filter(Boolean).map(() => 'authorization'),
  ];
  const repeated = names.find((name, index) => names.indexOf(name) < index);
  if (repeated !== undefined)
    context.addIssue({
      code: 'custom',
      path: ['headers'],
      message: `the ${repeated} header is set twice`,
    });
  if (probe.proxy === '' && probe.proxy_user + probe.proxy_password !== '')
    context.addIssue({
      code: 'custom',
      path: ['proxy'],
      message: 'expected the URL of the proxy that the credentials are for',
    });
});

function address(example: string, portDefault?: number) {
  const message = `expected a host and port, such as ${example}`;
  return z
    .string(message)
    .refine((target) => splitAddress(target, portDefault) !== undefined, message);
}

const tcp = z.strictObject({
  type: z.literal('tcp'),
  target: address('db.example:5432'),
  ...timing,
  /** Text required in the server's banner. */
  contains: text.default(''),
});

const tls = z.strictObject({
  type: z.literal('tls'),
  target: address('shop.example:443', HTTPS_PORT),
  ...timing,
  /** The name that the certificate must match. Default: the host. */
  servername: text.default(''),
  ...certificate,
});

const ipAddress = z.union([z.ipv4(), z.ipv6()]);

const dns = z.strictObject({
  type: z.literal('dns'),
  target: z.string('expected a name such as shop.example').regex(/^[\w*:][\w.:*-]{0,252}$/),
  ...timing,
  record: z.enum(DNS_RECORDS, `expected one of ${DNS_RECORDS.join(', ')}`).default('A'),
  /** An IP address, because resolving a name would depend on another DNS server. */
  server: optional((server) => {
    const unscoped = server.replace(/%[\w.-]+/, '');
    return ipAddress.safeParse(splitAddress(unscoped)?.host ?? unscoped).success;
  }, 'expected an address such as 192.0.2.53, 127.0.0.1:5353 or [::1]:5353'),
  /** Comma-separated records that the response must contain. */
  expect: text.default(''),
});

const ping = z.strictObject({
  type: z.literal('ping'),
  target: z.string('expected a host name or IP address').regex(HOST_FORM),
  ...timing,
});

/** What to test and what to expect. Monitors and the targets of the probe packs share it. */
export const PROBE_SCHEMAS = { http, tcp, tls, dns, ping } satisfies Record<ProbeType, z.ZodType>;
export const probeDefinition = z.discriminatedUnion('type', [http, tcp, tls, dns, ping]);

export type ProbeDefinition = z.output<typeof probeDefinition>;
export type ProbeOfType<Type extends ProbeType> = Extract<ProbeDefinition, { type: Type }>;
