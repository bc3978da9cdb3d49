import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { Keyring } from '@/agent/cluster/transport/keyring';
import { LocalOnly } from '@/agent/cluster/transport/local-only';
import { type SocketRow, socketsIn } from '@/agent/cluster/transport/socket-table';
import { FakeClock } from '../../../support/fake-clock';
import { TransportRig } from './transport-rig';

const NOBODY = 65_534;
const ONCE = { timeout: 20_000, interval: 20 };

let rig: TransportRig;

beforeEach(async () => {
  rig = await new TransportRig(new Keyring(), 1).start();
});

afterEach(() => rig.remove());

/**
 * Runs a program as another user.
 * @returns its first output
 */
async function asNobody(program: string): Promise<{ first: string; [Symbol.dispose](): void }> {
  const child = spawn(process.execPath, ['-e', program], { uid: NOBODY, gid: NOBODY, cwd: '/' });
  const first = await new Promise<string>((resolve, reject) => {
    child.stdout.once('data', (said) => resolve(String(said)));
    child.stderr.once('data', (said) => reject(new Error(String(said))));
    child.once('error', reject);
  });
  return { first, [Symbol.dispose]: () => void child.kill() };
}

const otherUser = () => rig.dropped['other-user'];

describe.runIf(process.getuid?.() === 0)('without a key another user of the machine', () => {
  test('is ignored over datagrams and streams', async () => {
    const { host, port } = rig.open.address;
    using _ = await asNobody(`
      const udp = require('dgram').createSocket('udp4');
      udp.send('hello', ${port}, '${host}', () => console.log('sent'));
      setInterval(() => undefined, 1000);`);
    await vi.waitUntil(() => otherUser() === 1, ONCE);
    using visitor = await asNobody(`
      const socket = require('net').connect(${port}, '${host}');
      socket.on('error', () => undefined).on('close', () => console.log('closed'));`);
    expect(visitor.first).toBe('closed\n');
    expect(otherUser()).toBe(2);
  });

  test('receives nothing on its own port', async () => {
    using server = await asNobody(`
      const net = require('net').createServer((socket) => socket.on('data', (said) => {
        require('fs').writeSync(2, 'heard ' + said);
      }));
      net.listen(0, '127.0.0.1', () => console.log(net.address().port));`);
    const to = `127.0.0.1:${server.first.trim()}`;
    const answer = await new Promise((resolve) => {
      rig.open.transport.request(to, { kind: 'ping', target: rig.id }, 5_000, resolve);
    });
    expect(answer).toBe('unanswered');
    expect(otherUser()).toBe(1);
  });
});

test('a process of the same user is accepted', async () => {
  const { host, port } = rig.open.address;
  const speaker = createSocket('udp4').bind(0, host);
  await once(speaker, 'listening');
  speaker.send('hello', port, host);
  await vi.waitUntil(() => rig.dropped.short + rig.dropped.foreign === 1, ONCE);
  const visitor = connect(port, host);
  visitor.write('GET / HTTP/1.1\r\n\r\n'.repeat(9));
  await new Promise((resolve) => visitor.once('close', resolve));
  expect(otherUser()).toBe(0);
  speaker.close();
});

test.each([
  ['on all addresses of version 6', '::', 0],
  ['that asks a name server', '127.0.0.1', 53],
])('a root socket %s does not authenticate senders on its port', (_, host, remotePort) => {
  const [local, remote] = [
    { host, port: 40_000 },
    { host, port: remotePort },
  ];
  const row: SocketRow = { local, remote, state: 'other', uid: 0 };
  const machine = new LocalOnly(new FakeClock(), 0, () => [row]);
  expect(machine.againstDatagram({ host: '127.0.0.1', port: 40_000 })).toBe('other-user');
});

test('a connection flood gets 5 percent of the time and does not starve members', () => {
  const clock = new FakeClock();
  const host = '127.0.0.1';
  const ends = { local: { host, port: 40_000 }, remote: { host, port: 6768 } };
  const socket = { localAddress: host, localPort: 6768, remoteAddress: host, remotePort: 40_000 };
  const busyShare = (uid: number) => {
    let [idleMs, busyMs] = [0, 0];
    clock.nowMs = () => idleMs + busyMs;
    const machine = new LocalOnly(clock, 0, () => {
      busyMs += 100;
      return [{ ...ends, state: 'established', uid }];
    });
    for (; clock.nowMs() < 600_000; idleMs += 10) machine.againstVisitor(socket as Socket);
    return busyMs / clock.nowMs();
  };
  expect(busyShare(NOBODY)).toBeCloseTo(0.05);
  expect(busyShare(0)).toBeCloseTo(100 / 110);
});

test('parses the kernel socket table', () => {
  const head =
    '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n';
  const rest = '00000000:00000000 00:00000000 00000000';
  const mapped = '0000000000000000FFFF00000100007F';
  const text = `${head}   0: 0100007F:1A70 00000000:0000 0A ${rest}  1000        0 97613 1
  11: ${mapped}:A5ED ${mapped}:1A70 01 ${rest}     0        0 182041 2
  12: 00000000000000000000000001000000:0050 ${'0'.repeat(32)}:0000 06 ${rest} 65534 0 1 1\n`;
  expect(socketsIn(text)).toEqual([
    {
      local: { host: '127.0.0.1', port: 6768 },
      remote: { host: '0.0.0.0', port: 0 },
      state: 'listening',
      uid: 1000,
    },
    {
      local: { host: '127.0.0.1', port: 42_477 },
      remote: { host: '127.0.0.1', port: 6768 },
      state: 'established',
      uid: 0,
    },
    {
      local: { host: '::1', port: 80 },
      remote: { host: '::', port: 0 },
      state: 'other',
      uid: 65_534,
    },
  ]);
});
