import type { ProbeRequest } from '@/common/base/probe-requests';
import { targetText } from '@/common/fleet/service-members';
import {
  type ResponseClass,
  SERVICE_PROBE_AGENT,
  type ServiceProbe,
  type ServiceResponse,
} from '@/common/monitoring/service-probe';

/** A request to a service, without I/O. It reads with `yield`, and may end with a last message. */
export type Dialogue = Generator<Step, Outcome, Buffer>;

/** Sends something, then waits for a line or for a number of bytes. */
export interface Step {
  readonly send?: string | Buffer;
  readonly read: 'line' | number;
}

export interface Outcome extends ServiceResponse {
  readonly send?: string | Buffer;
}

const HTTP_CLASSES: Readonly<Record<string, ResponseClass>> = {
  2: 'ok',
  3: 'redirect',
  4: 'denied',
};

function* http({ address, port, method }: ServiceProbe): Dialogue {
  const host = targetText({ address, port }).replace(/:(?:80|443)$/, '');
  const headers = `Host: ${host}\r\nUser-Agent: ${SERVICE_PROBE_AGENT}\r\nAccept: */*\r\nConnection: close`;
  const send = `${method ?? 'HEAD'} / HTTP/1.1\r\n${headers}\r\n\r\n`;
  let line = textOf(yield { send, read: 'line' });
  for (;;) {
    const status = /^HTTP\/1\.\d (\d{3})\b/.exec(line)?.[1];
    if (status === undefined) return { response: 'unsafe', output: 'a response that is not HTTP' };
    if (!status.startsWith('1'))
      return { response: HTTP_CLASSES[status.charAt(0)] ?? 'error', output: `HTTP ${status}` };
    // Early hints precede the response.
    while (line !== '') line = textOf(yield { read: 'line' });
    line = textOf(yield { read: 'line' });
  }
}

/** A server that asks for a password has responded as it should. */
function* redis(): Dialogue {
  const line = textOf(yield { send: 'PING\r\n', read: 'line' });
  if (line === '+PONG') return { response: 'ok', output: 'PONG' };
  return /^-(?:NOAUTH|NOPERM) /.test(line)
    ? { response: 'ok', output: 'a request for a login' }
    : { response: 'error', output: `the error "${line.replace(/^-/, '')}"` };
}

/** A client that speaks before the last line of the greeting is taken for a spammer. */
function* smtp(): Dialogue {
  let line = textOf(yield { read: 'line' });
  while (/^\d{3}-/.test(line)) line = textOf(yield { read: 'line' });
  const send = 'QUIT\r\n';
  return /^220\b/.test(line)
    ? { response: 'ok', output: 'SMTP 220', send }
    : { response: 'error', output: `the error "${line}"`, send };
}

const MYSQL_OK = 0x00;
const MYSQL_AUTH_SWITCH = 0xfe;
const MYSQL_ERROR = 0xff;
const MYSQL_PROTOCOL = 10;
/** LONG_PASSWORD, PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH. */
const MYSQL_FLAGS = 0x0008_8201;
const MYSQL_UTF8 = 33;
const MYSQL_QUIT = Buffer.of(1);
/** Access denied, with and without a password; account locked; TLS required. */
const MYSQL_REFUSED_LOGINS = [1045, 1698, 3118, 4151, 3159];
/** How each authentication plugin sends an empty password. */
const MYSQL_EMPTY_PASSWORDS: ReadonlyMap<string, Buffer> = new Map([
  ['mysql_native_password', Buffer.of()],
  ['caching_sha2_password', Buffer.of()],
  ['sha256_password', Buffer.of(0)],
]);

/**
 * MySQL and MariaDB block a host after `max_connect_errors` unfinished handshakes, so this finishes
 * one, as the anonymous user. A refused login is not counted, and fail2ban needs a user's name.
 */
function* mysql(): Dialogue {
  const greeting = yield* mysqlExchange();
  if (greeting.body[0] === MYSQL_ERROR)
    return { response: 'error', output: mysqlError(greeting.body) };
  if (greeting.body[0] !== MYSQL_PROTOCOL)
    return { response: 'unsafe', output: 'a response that is not MySQL' };
  const login = Buffer.alloc(34);
  login.writeUInt32LE(MYSQL_FLAGS, 0);
  login.writeUInt32LE(1 << 24, 4);
  login[8] = MYSQL_UTF8;
  const plugin = Buffer.from('mysql_native_password\0');
  let reply = yield* mysqlExchange(mysqlPacket(1, Buffer.concat([login, plugin])));
  if (reply.body[0] === MYSQL_AUTH_SWITCH) {
    const name = reply.body.toString('latin1', 1).split('\0', 1).join();
    const password = MYSQL_EMPTY_PASSWORDS.get(name);
    if (password === undefined)
      return { response: 'unsafe', output: `a request for the authentication plugin ${name}` };
    reply = yield* mysqlExchange(mysqlPacket(reply.sequence + 1, password));
  }
  return mysqlOutcome(reply.body);
}

function mysqlOutcome(body: Buffer): Outcome {
  const finished = { response: 'ok', output: 'a complete handshake' } as const;
  if (body[0] === MYSQL_OK) return { ...finished, send: mysqlPacket(0, MYSQL_QUIT) };
  if (body[0] !== MYSQL_ERROR || body.length < 3)
    return { response: 'unsafe', output: 'a request for a further step of the login' };
  return MYSQL_REFUSED_LOGINS.includes(body.readUInt16LE(1))
    ? finished
    : { response: 'unsafe', output: mysqlError(body) };
}

function* mysqlExchange(
  send: Buffer = Buffer.of(),
): Generator<Step, { sequence: number; body: Buffer }, Buffer> {
  const header = yield { send, read: 4 };
  return { sequence: header.readUInt8(3), body: yield { read: header.readUIntLE(0, 3) } };
}

function mysqlPacket(sequence: number, body: Buffer): Buffer {
  const header = Buffer.alloc(4);
  header.writeUIntLE(body.length, 0, 3);
  header[3] = sequence;
  return Buffer.concat([header, body]);
}

function mysqlError(body: Buffer): string {
  const code = body.length < 3 ? 0 : body.readUInt16LE(1);
  return `error ${code} "${textOf(body.subarray(3)).replace(/^#\w{5}/, '')}"`;
}

function textOf(bytes: Buffer): string {
  return bytes
    .toString('utf8', 0, 200)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
}

/** `tcp` only connects. */
export const DIALOGUES: Readonly<
  Record<Exclude<ProbeRequest, 'tcp'>, (probe: ServiceProbe) => Dialogue>
> = { http, https: http, mysql, redis, smtp };
