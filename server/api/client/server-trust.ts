import { readFileSync } from 'node:fs';
import type { Agent as HttpAgent } from 'node:http';
import { Agent, type AgentOptions } from 'node:https';
import { PinnedAgent, parsePin } from '@/common/node/remote/pinned-agent';
import type { ClientOptions } from './client-options';
import { OpsbroError } from './opsbro-error';

/**
 * Verifies the server's identity before any token is sent.
 * @throws {OpsbroError} UNREACHABLE for an invalid pin or CA file
 */
export function connectionsTo({ url, pin, caFile }: ClientOptions): HttpAgent | undefined {
  if (!url.startsWith('https:')) return undefined;
  // A resumed session presents no certificate.
  const options: AgentOptions = { keepAlive: true, maxCachedSessions: 0 };
  if (pin !== undefined) return pinnedTo(pin, options);
  return new Agent(caFile === undefined ? options : { ...options, ca: readCertificates(caFile) });
}

function readCertificates(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    const message = `The certificates in ${path} (caFile) could not be read.`;
    throw new OpsbroError('UNREACHABLE', message, { cause: error });
  }
}

function pinnedTo(text: string, options: AgentOptions): HttpAgent {
  const pin = parsePin(text);
  if (pin === undefined) {
    const expected = 'Expected the SHA-256 of a public key in base64, 44 characters';
    throw new OpsbroError('UNREACHABLE', `${expected}, as pin; got ${JSON.stringify(text)}.`);
  }
  const message = 'The server key does not match the pin.';
  return new PinnedAgent(pin, () => new OpsbroError('UNREACHABLE', message), options);
}
