import { isIP } from 'node:net';
import { z } from 'zod';
import { setting, text } from './setting-forms';
import { parseSocketAddress } from './socket-address';

const NAMES_MAX = 64;

const port = setting('a port from 1 to 65535', (value) => {
  return parseSocketAddress(`localhost:${value}`)?.port ?? undefined;
});

const address = setting('an address of this machine, such as 192.0.2.7 or 0.0.0.0', (value) =>
  typeof value === 'string' && isIP(value) !== 0 ? value : undefined,
);

/** A list, or a text with commas between. */
const names = setting(`at most ${NAMES_MAX} host names without a port`, (value) => {
  const words = typeof value === 'string' ? value.split(',').map((word) => word.trim()) : value;
  if (!Array.isArray(words) || words.length > NAMES_MAX) return undefined;
  const isName = (word: unknown): word is string =>
    typeof word === 'string' && parseSocketAddress(word)?.host === word;
  return words.every(isName) ? words.map((word) => word.toLowerCase()) : undefined;
});

/** Of the port on which the agent's page and its metrics may be read. */
export const httpSettings = z.strictObject({
  port: port
    .optional()
    .describe('The port on which the page and the metrics of this agent are read; none.'),
  address: address
    .optional()
    .describe('Where it listens; 127.0.0.1. Beyond loopback it needs a token and a certificate.'),
  names: names
    .optional()
    .describe('Host names that callers may use besides addresses and localhost.'),
  tokenFile: text('a path')
    .optional()
    .describe('A file with the token that callers give, as Bearer or as the password of Basic.'),
  certificateFile: text('a path').optional().describe('A certificate in PEM; with it, HTTPS.'),
  keyFile: text('a path').optional().describe('The key of that certificate, in PEM.'),
});

type HttpSettings = z.infer<typeof httpSettings>;

export interface HttpChoice {
  readonly port: number;
  readonly address: string;
  readonly names: readonly string[];
  /** Each empty for none. */
  readonly tokenFile: string;
  readonly certificateFile: string;
  readonly keyFile: string;
}

/** @param layers the strongest first @returns null unless a port is named */
export function resolveHttp(layers: readonly (HttpSettings | undefined)[]): HttpChoice | null {
  const all: HttpSettings = Object.assign({}, ...[...layers].reverse());
  const { port, address = '127.0.0.1', names = [] } = all;
  const { tokenFile = '', certificateFile = '', keyFile = '' } = all;
  return port === undefined ? null : { port, address, names, tokenFile, certificateFile, keyFile };
}
