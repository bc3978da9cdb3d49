import type { Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import snmp, { type Session, type Varbind } from 'net-snmp';
import { untilAborted } from '@/common/base/until-aborted';
import {
  parseDeviceAddress,
  type SnmpCredentials,
  type SnmpTarget,
} from '@/common/monitoring/devices/snmp-target';
import { SnmpError } from './snmp-error';

/** Null for an object that does not exist. */
export type SnmpValue = number | string | null;

export interface Binding {
  readonly oid: string;
  readonly value: SnmpValue;
  /** There are no further objects. */
  readonly isEnd: boolean;
}

/** Read-only access to one device. Both methods throw `SnmpError`. */
export interface SnmpReader {
  get(oids: readonly string[]): Promise<readonly Binding[]>;
  /** Up to `count` successors of each OID. */
  getBulk(oids: readonly string[], count: number): Promise<readonly (readonly Binding[])[]>;
}

const TIMEOUT_MS = 2_000;
const RETRIES = 2;

const PRIVACY = {
  aes: snmp.PrivProtocols.aes,
  aes256: snmp.PrivProtocols.aes256b,
  'aes256-cisco': snmp.PrivProtocols.aes256r,
} as const;

/** By the start of the library's message. Other messages can quote the community. */
const REJECTIONS: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/^Unknown User Name/, 'does not know the SNMPv3 user. Check the user name.'],
  [
    /^(?:Wrong Digest|Authentication digest)/,
    'rejected the authentication. Check the authentication password and protocol.',
  ],
  [
    /^(?:Decryption Error|Failed to decrypt)/,
    'could not decrypt the request. Check the privacy password and protocol.',
  ],
  [
    /^(?:Unsupported Security Level|AuthorizationError|NoAccess)/,
    'denied access. Check the permissions of the user, and whether it needs a privacy password.',
  ],
];

/** The members of a session that its declarations omit. */
interface SessionInternals {
  readonly dgram: Socket;
  onMsg(packet: Buffer): void;
}

export class SnmpSession implements SnmpReader {
  readonly #session: Session;
  readonly #target: SnmpTarget;
  readonly #signal: AbortSignal;
  #hasPackets = false;
  #hasResponses = false;

  /** @throws {SnmpError} if the host name cannot be resolved */
  static async open(target: SnmpTarget, signal: AbortSignal): Promise<SnmpSession> {
    const { host = '', port = 0 } = parseDeviceAddress(target.address) ?? {};
    const found = await untilAborted(lookup(host, { all: true }), signal).catch(() => []);
    const ip = found.find(({ family }) => family === 4) ?? found[0];
    if (ip === undefined) throw new SnmpError(`Cannot resolve the host name ${host}.`, true);
    return new SnmpSession(createSession(ip, port, target.credentials), target, signal);
  }

  private constructor(session: Session, target: SnmpTarget, signal: AbortSignal) {
    this.#session = session;
    this.#target = target;
    this.#signal = signal;
    // A malformed packet must not throw from the socket's listener. Its request times out instead.
    const internals = session as unknown as SessionInternals;
    session.on('error', () => undefined);
    internals.dgram.removeAllListeners('message').on('message', (packet) => {
      this.#hasPackets = true;
      try {
        internals.onMsg(packet);
      } catch {
        session.close();
      }
    });
  }

  async get(oids: readonly string[]): Promise<readonly Binding[]> {
    const found = await this.#request<Varbind[]>((done) => this.#session.get([...oids], done));
    return found.map(bindingOf);
  }

  async getBulk(oids: readonly string[], count: number): Promise<readonly (readonly Binding[])[]> {
    const found = await this.#request<(Varbind | Varbind[])[]>((done) =>
      this.#session.getBulk([...oids], 0, count, done),
    );
    return found.map((column) => [column].flat().map(bindingOf));
  }

  close(): void {
    try {
      this.#session.close();
    } catch {
      // Already closed after a malformed packet.
    }
  }

  async #request<Result>(
    send: (done: (error: Error | null, result?: Result) => void) => void,
  ): Promise<Result> {
    const response = new Promise<Result>((resolve, reject) => {
      send((error, result) =>
        error || result === undefined ? reject(this.#errorOf(error)) : resolve(result),
      );
    });
    const result = await untilAborted(response, this.#signal);
    this.#hasResponses = true;
    return result;
  }

  #errorOf(error: NodeJS.ErrnoException | null): SnmpError {
    const { address } = this.#target;
    const { name, message = '', syscall, code } = error ?? {};
    if (name === 'RequestTimedOutError') return this.#timeout();
    if (syscall !== undefined) return new SnmpError(`Cannot reach ${address}: ${code}.`, true);
    const advice = REJECTIONS.find(([pattern]) => pattern.test(message))?.[1];
    if (advice !== undefined) return new SnmpError(`${address} ${advice}`);
    return new SnmpError(
      name === 'RequestFailedError'
        ? `${address} returned the error ${message}.`
        : `${address} sent an invalid SNMP response.`,
    );
  }

  /** Devices ignore a wrong community, and many ignore a request that they cannot decrypt. */
  #timeout(): SnmpError {
    const { address, credentials } = this.#target;
    if (this.#hasResponses) return new SnmpError(`${address} stopped responding during the poll.`);
    if (this.#hasPackets)
      return new SnmpError(
        credentials.version === '3'
          ? `${address} responds, but ignored the request. Check the privacy password and protocol, and the context.`
          : `${address} sent an invalid SNMP response.`,
      );
    const suspects = credentials.version === '2c' ? 'address, the community' : 'address';
    return new SnmpError(
      `No SNMP response from ${address} within ${(TIMEOUT_MS * (RETRIES + 1)) / 1_000} s. Check the ${suspects} and the device's access list.`,
      true,
    );
  }
}

function createSession(
  ip: { readonly address: string; readonly family: number },
  port: number,
  credentials: SnmpCredentials,
): Session {
  const transport = ip.family === 6 ? 'udp6' : 'udp4';
  const options = { port, transport, timeout: TIMEOUT_MS, retries: RETRIES } as const;
  if (credentials.version === '2c')
    return snmp.createSession(ip.address, credentials.community, {
      ...options,
      version: snmp.Version2c,
    });
  const { user, authProtocol, authPassword, privacyProtocol, privacyPassword } = credentials;
  const privacy =
    privacyPassword === undefined
      ? { level: snmp.SecurityLevel.authNoPriv }
      : {
          level: snmp.SecurityLevel.authPriv,
          privProtocol: PRIVACY[privacyProtocol],
          privKey: privacyPassword,
        };
  return snmp.createV3Session(
    ip.address,
    {
      name: user,
      authProtocol: snmp.AuthProtocols[authProtocol],
      authKey: authPassword,
      ...privacy,
    },
    { ...options, context: credentials.context },
  );
}

function bindingOf({ oid, type, value }: Varbind): Binding {
  return { oid, value: decoded(type, value), isEnd: type === snmp.ObjectType.EndOfMibView };
}

function decoded(type: Varbind['type'], value: Varbind['value']): SnmpValue {
  if (typeof value === 'number' || typeof value === 'string') return value;
  if (!Buffer.isBuffer(value)) return null;
  if (type === snmp.ObjectType.Counter64)
    return value.length > 9 ? null : value.reduce((sum, byte) => sum * 256 + byte, 0);
  // Net-SNMP and some vendors wrap a float in an opaque value.
  if (type === snmp.ObjectType.Opaque)
    return value.length === 7 && value.readUInt16BE() === 0x9f78 ? value.readFloatBE(3) : null;
  const text = value.toString('utf8');
  return (text.includes('\ufffd') ? value.toString('latin1') : text)
    .replace(/[\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim();
}
