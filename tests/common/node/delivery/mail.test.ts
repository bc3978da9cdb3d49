import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { deliver } from '@/common/node/delivery/deliver';
import { FakeClock } from '../../../support/fake-clock';
import { makeCertificate, type TestCertificate } from '../../../support/test-certificate';
import { aMessage, HOSTILE_MESSAGE, RECOVERY } from '../../alerting/channels/messages';

const DAY = 86_400_000;

let own: TestCertificate;
let server: SMTPServer;
/** Received mails, with long lines unfolded. */
let mails: string[];
/** Attempted passwords. */
let tried: string[];
beforeAll(async () => {
  const [validFromMs, validToMs] = [Date.now() - DAY, Date.now() + DAY];
  own = await makeCertificate({ name: 'localhost', validFromMs, validToMs, isAuthority: true });
});
afterEach(() => new Promise<void>((resolve) => server.close(() => resolve())));

/** Starts a server that requires a password, with STARTTLS unless disabled. */
async function listen(options: SMTPServerOptions = {}): Promise<void> {
  mails = [];
  tried = [];
  server = new SMTPServer({
    ...{ cert: own.cert, key: own.key },
    onAuth({ password }, _, done) {
      tried.push(String(password));
      if (password === 'right') done(null, { user: 'ops' });
      else done(new Error('no such password'));
    },
    async onData(stream, _, done) {
      const parts: Buffer[] = [];
      for await (const part of stream) parts.push(part as Buffer);
      mails.push(String(Buffer.concat(parts)).replaceAll('=\r\n', '').replaceAll('\r\n ', ' '));
      done();
    },
    ...options,
  });
  server.on('error', () => undefined);
  server.listen(0, 'localhost');
  await once(server.server, 'listening');
}

function send(message = aMessage(), { password = 'right', isKnown = true } = {}) {
  const { port } = server.server.address() as AddressInfo;
  const line = `smtp://ops:${password}@localhost:${port}/?from=opsbro@example.com&to=ada@example.com`;
  const tools = { clock: new FakeClock(), timeZone: 'UTC', ...(isKnown ? { ca: own.cert } : {}) };
  return deliver(parseChannelUrl(line), message, tools);
}

function headerOf(mail: string | undefined, name: string): string | undefined {
  const [head = ''] = (mail ?? '').split('\r\n\r\n');
  return new RegExp(`^${name}: (.*)$`, 'im').exec(head)?.[1];
}

test('a problem and its recovery share a thread, in text and HTML, over TLS', async () => {
  await listen();
  expect(await send()).toMatchObject({ is: 'delivered' });
  expect(await send(RECOVERY)).toMatchObject({ is: 'delivered' });
  const [problem, recovery] = mails;
  expect(headerOf(problem, 'Subject')).toBe('linux.disks is critical on db-1');
  expect(headerOf(problem, 'References')).toMatch(/^<opsbro\.production\.42\.\d+@example\.com>$/);
  expect(headerOf(recovery, 'References')).toBe(headerOf(problem, 'References'));
  expect(problem).toMatch(/text\/plain[\s\S]*\/var is 97% full[\s\S]*text\/html[\s\S]*<table/);
});

test('host output cannot inject headers or markup', async () => {
  await listen();
  expect(await send(HOSTILE_MESSAGE)).toMatchObject({ is: 'delivered' });
  expect(headerOf(mails[0], 'X-Header')).toBeUndefined();
  expect(headerOf(mails[0], 'To')).toBe('ada@example.com');
  expect(mails[0]).toContain('&lt;script&gt;');
  expect(mails[0]?.split('text/html')[1]).not.toContain('<script>');
});

test('a wrong password is reported, and the message stays queued', async () => {
  await listen();
  const outcome = await send(aMessage(), { password: 'wrong' });
  expect(outcome).toMatchObject({ is: 'failed', retryAfterMs: 300_000 });
  expect(outcome.response).toMatch(/SMTP authentication failed; enter the user and password again/);
});

test('a rejected address is retried until fixed, but a rejected mail is not', async () => {
  await listen({ onRcptTo: (_, __, done) => done(new Error('no such user')) });
  expect(await send()).toMatchObject({ is: 'failed', retryAfterMs: 300_000 });
  await new Promise<void>((resolve) => server.close(() => resolve()));
  await listen({
    onData(stream, _, done) {
      const refusal = Object.assign(new Error('this looks like spam'), { responseCode: 554 });
      stream.resume().on('end', () => done(refusal));
    },
  });
  expect(await send()).toEqual({ is: 'refused', response: expect.stringContaining('looks like') });
});

test('no password is sent to an untrusted or unencrypted server', async () => {
  await listen();
  const response = 'self-signed certificate.';
  const unknown = await send(aMessage(), { isKnown: false });
  expect(unknown).toEqual({ is: 'failed', response: expect.stringContaining(response) });
  await new Promise<void>((resolve) => server.close(() => resolve()));
  await listen({ disabledCommands: ['STARTTLS'], allowInsecureAuth: true });
  const plain = await send();
  expect(plain.response).toMatch(
    /^The mail server does not support encryption; change the “Security”/,
  );
  expect(tried).toEqual([]);
});

test('a deferred recipient is retried, and the others get no duplicate', async () => {
  const received: string[] = [];
  let isDeferred = true;
  await listen({
    authOptional: true,
    onRcptTo({ address }, _, done) {
      if (isDeferred && address.startsWith('bob'))
        return done(Object.assign(new Error('greylisted'), { responseCode: 450 }));
      received.push(address);
      done();
    },
  });
  const { port } = server.server.address() as AddressInfo;
  const channel = parseChannelUrl(
    `smtp://localhost:${port}/?from=opsbro@example.com&to=ada@example.com,bob@example.com`,
  );
  const tools = { clock: new FakeClock(), ca: own.cert };
  const first = await deliver(channel, aMessage(), tools);
  expect(first).toMatchObject({ is: 'failed', response: expect.stringContaining('bob@') });
  isDeferred = false;
  const retry = { ...tools, threads: first.threads ?? {} };
  expect(await deliver(channel, aMessage(), retry)).toMatchObject({ is: 'delivered' });
  expect(received).toEqual(['ada@example.com', 'bob@example.com']);
  await deliver(channel, RECOVERY, retry);
  expect(received).toHaveLength(4);
});

test('a temporary authentication failure is not reported as a wrong password', async () => {
  await listen({
    onAuth: (_, __, done) => done(Object.assign(new Error('try later'), { responseCode: 454 })),
  });
  expect(await send()).toEqual({
    is: 'failed',
    response: expect.stringContaining('454 try later'),
  });
});
