import type { Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import snmp, { type Session, type Varbind } from 'net-snmp';
import { formatDuration } from '@/common/base/duration';
import { untilAborted } from '@/common/base/until-aborted';
import {
  parseDeviceAddress,
  type SnmpCredentials,
  type SnmpTarget,
} from '@/common/monitoring/devices/snmp-target';
import { acceptLegacyTypes } from './legacy-types';
import { SnmpError } from './snmp-error';
import { decodedValue, type SnmpValue } from './snmp-value';

export interface Binding {
  readonly oid: string;
  readonly value: SnmpValue;
  /** `end`: there are no further objects. `no-instance`: the column exists, but not this row. */
  readonly exception: 'end' | 'no-object' | 'no-instance' | undefined;
}

export interface SnmpRequest {
  readonly oids: readonly string[];
  /** The caller has another request to try, so this one is retried only once. */
  readonly isBrief?: boolean;
}

/** Read-only access to one device, one request at a time. Methods throw `SnmpError`. */
export interface SnmpReader {
  readonly hasBulk: boolean;
  /** How much longer the last response took than the fastest one. */
  readonly delayMs: number;
  get(request: SnmpRequest): Promise<readonly Binding[]>;
  /** Up to `count` successors of each OID. A count of 1 uses GETNEXT. */
  getNext(request: SnmpRequest, count: number): Promise<readonly (readonly Binding[])[]>;
}

/** As `snmpbulkwalk`: six attempts of a second each. */
const TIMEOUT_MS = 1_000;
const PATIENCE_MS = 6_000;

const EXCEPTIONS: Readonly<Record<number, Binding['exception']>> = {
  [snmp.ObjectType.EndOfMibView]: 'end',
  [snmp.ObjectType.NoSuchObject]: 'no-object',
  [snmp.ObjectType.NoSuchInstance]: 'no-instance',
};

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
  timeout: number;
  retries: number;
  onMsg(packet: Buffer): void;
}

interface Deadline {
  readonly signal: AbortSignal;
  readonly durationMs: number;
}

export class SnmpSession implements SnmpReader {
  readonly hasBulk: boolean;
  delayMs = 0;
  readonly #session: Session;
  readonly #target: SnmpTarget;
  readonly #deadline: Deadline;
  #hasPackets = false;
  #hasResponses = false;
  #fastestMs = Infinity;
  /** Grows for a slow device, which repeated requests would slow down further. */
  #timeoutMs = TIMEOUT_MS;
  #onMalformed = (): void => undefined;

  /** @throws {SnmpError} if the host name cannot be resolved */
  static async open(target: SnmpTarget, durationMs: number): Promise<SnmpSession> {
    const signal = AbortSignal.timeout(durationMs);
    const { host = '', port = 0 } = parseDeviceAddress(target.address) ?? {};
    const found = await untilAborted(lookup(host, { all: true }), signal).catch(() => []);
    const ip = found.find(({ family }) => family === 4) ?? found[0];
    if (ip === undefined) throw new SnmpError(`Cannot resolve the host name ${host}.`, 'silent');
    acceptLegacyTypes();
    const session = createSession(ip, port, target.credentials);
    return new SnmpSession(session, target, { signal, durationMs });
  }

  private constructor(session: Session, target: SnmpTarget, deadline: Deadline) {
    this.hasBulk = target.credentials.version !== '1';
    this.#session = session;
    this.#target = target;
    this.#deadline = deadline;
    // A malformed packet must not throw from the socket's listener.
    const internals = session as unknown as SessionInternals;
    session.on('error', () => this.#onMalformed());
    internals.dgram.removeAllListeners('message').on('message', (packet) => {
      this.#hasPackets = true;
      try {
        internals.onMsg(packet);
      } catch {
        this.#onMalformed();
      }
    });
  }

  async get(request: SnmpRequest): Promise<readonly Binding[]> {
    const oids = [...request.oids];
    const found = await this.#send<Varbind[]>(request, (done) => this.#session.get(oids, done));
    return found.map(bindingOf);
  }

  async getNext(request: SnmpRequest, count: number): Promise<readonly (readonly Binding[])[]> {
    const oids = [...request.oids];
    const found = await this.#send<(Varbind | Varbind[])[]>(request, (done) =>
      count === 1 ? this.#session.getNext(oids, done) : this.#session.getBulk(oids, 0, count, done),
    );
    return found.map((column) => [column].flat().map(bindingOf));
  }

  close(): void {
    this.#session.close();
  }

  async #send<Result>(
    { isBrief }: SnmpRequest,
    send: (done: (error: Error | null, result?: Result) => void) => void,
  ): Promise<Result> {
    const { signal, durationMs } = this.#deadline;
    const tooLong = () =>
      new SnmpError(
        `The poll of ${this.#target.address} took longer than ${formatDuration(durationMs)}.`,
        'final',
      );
    if (signal.aborted) throw tooLong();
    const internals = this.#session as unknown as SessionInternals;
    internals.timeout = this.#timeoutMs;
    internals.retries = isBrief ? 1 : Math.ceil(PATIENCE_MS / this.#timeoutMs) - 1;
    const startedMs = performance.now();
    const response = new Promise<Result>((resolve, reject) => {
      this.#onMalformed = () => {
        reject(this.#errorOf(null));
        // Otherwise, the responses to its retries would fail later requests.
        this.#session.cancelRequests(new Error('cancelled'));
      };
      send((error, result) =>
        error || result === undefined ? reject(this.#errorOf(error)) : resolve(result),
      );
    });
    const result = await untilAborted(response, signal).catch((error: unknown) => {
      throw signal.aborted ? tooLong() : error;
    });
    this.#hasResponses = true;
    const elapsedMs = performance.now() - startedMs;
    this.#fastestMs = Math.min(this.#fastestMs, elapsedMs);
    this.delayMs = elapsedMs - this.#fastestMs;
    this.#timeoutMs = Math.max(this.#timeoutMs, Math.min(PATIENCE_MS / 2, 2.5 * elapsedMs));
    return result;
  }

  #errorOf(error: NodeJS.ErrnoException | null): SnmpError {
    const { address } = this.#target;
    const { name, message = '', syscall, code } = error ?? {};
    if (name === 'RequestTimedOutError') return this.#timeout();
    if (syscall !== undefined) return new SnmpError(`Cannot reach ${address}: ${code}.`, 'silent');
    const advice = REJECTIONS.find(([pattern]) => pattern.test(message))?.[1];
    if (advice !== undefined)
      return new SnmpError(`${address} ${advice}`, this.#hasResponses ? 'other' : 'final');
    if (name !== 'RequestFailedError')
      return new SnmpError(`${address} sent an invalid SNMP response.`);
    this.#hasResponses = true;
    const text = `${address} returned the error ${message}.`;
    if (message.startsWith('TooBig')) return new SnmpError(text, 'too-big');
    return new SnmpError(text, message.startsWith('NoSuchName') ? 'no-such-name' : 'other');
  }

  /** Devices ignore a wrong community, and many ignore a request that they cannot decrypt. */
  #timeout(): SnmpError {
    const { address, credentials } = this.#target;
    if (this.#hasResponses)
      return new SnmpError(`${address} stopped responding during the poll.`, 'timeout');
    if (this.#hasPackets)
      return new SnmpError(
        credentials.version === '3'
          ? `${address} responds, but ignored the request. Check the privacy password and protocol, and the context.`
          : `${address} sent an invalid SNMP response.`,
        'final',
      );
    const suspects = credentials.version === '3' ? 'address' : 'address, the community';
    return new SnmpError(
      `No SNMP response from ${address} within ${PATIENCE_MS / 1_000} s. Check the ${suspects} and the device's access list.`,
      'silent',
    );
  }
}

function createSession(
  ip: { readonly address: string; readonly family: number },
  port: number,
  credentials: SnmpCredentials,
): Session {
  const transport = ip.family === 6 ? 'udp6' : 'udp4';
  const options = { port, transport } as const;
  if (credentials.version !== '3')
    return snmp.createSession(ip.address, credentials.community, {
      ...options,
      version: credentials.version === '1' ? snmp.Version1 : snmp.Version2c,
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

function bindingOf(varbind: Varbind): Binding {
  const { oid, type = snmp.ObjectType.Null } = varbind;
  return { oid, value: decodedValue(varbind), exception: EXCEPTIONS[type] };
}
