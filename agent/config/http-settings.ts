import { isIP } from 'node:net';
import { z } from 'zod';
import { setting, text } from './setting-schemas';
import { parseSocketAddress } from './socket-address';

const NAMES_MAX = 64;

export const port = setting('a port from 1 to 65535', (value) => {
  return parseSocketAddress(`localhost:${value}`)?.port ?? undefined;
});

export const listenAddress = setting('a local address, such as 192.0.2.7 or 0.0.0.0', (value) =>
  typeof value === 'string' && isIP(value) !== 0 ? value : undefined,
);

/** A list or a comma-separated string. */
const names = setting(`at most ${NAMES_MAX} host names without a port`, (value) => {
  const words = typeof value === 'string' ? value.split(',').map((word) => word.trim()) : value;
  if (!Array.isArray(words) || words.length > NAMES_MAX) return undefined;
  const isName = (word: unknown): word is string =>
    typeof word === 'string' && parseSocketAddress(word)?.host === word;
  return words.every(isName) ? words.map((word) => word.toLowerCase()) : undefined;
});

/** Settings of the read-only port for the agent's page and metrics. */
export const httpSettings = z.strictObject({
  port: port.optional().describe('Port for the agent page and metrics. Default: none.'),
  address: listenAddress
    .optional()
    .describe('Listen address. Default: 127.0.0.1. Others require a token and a certificate.'),
  names: names
    .optional()
    .describe('Allowed host names, in addition to IP addresses and localhost.'),
  tokenFile: text('a path')
    .optional()
    .describe('File that contains the Bearer token or Basic auth password.'),
  certificateFile: text('a path').optional().describe('PEM certificate file. Enables HTTPS.'),
  keyFile: text('a path').optional().describe('PEM private key file.'),
});

type HttpSettings = z.infer<typeof httpSettings>;

export interface ResolvedHttpSettings {
  readonly port: number;
  readonly address: string;
  readonly names: readonly string[];
  /** Each is empty if unset. */
  readonly tokenFile: string;
  readonly certificateFile: string;
  readonly keyFile: string;
}

/**
 * @param layers highest precedence first
 * @returns null unless a port is set
 */
export function resolveHttp(
  layers: readonly (HttpSettings | undefined)[],
): ResolvedHttpSettings | null {
  const all: HttpSettings = Object.assign({}, ...[...layers].reverse());
  const { port, address = '127.0.0.1', names = [] } = all;
  const { tokenFile = '', certificateFile = '', keyFile = '' } = all;
  return port === undefined ? null : { port, address, names, tokenFile, certificateFile, keyFile };
}
