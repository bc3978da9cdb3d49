import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Host } from '@/agent/collectors/host';
import { ConnectionSampler, SAMPLE_LINES } from '@/agent/collectors/sockets/connection-sampler';
import { createSystemHost } from '@/agent/collectors/system-host';
import {
  CLOSED_VISIBLE_MS,
  type ConnectionSample,
  connectionSample,
  SAMPLE_LIMITS,
} from '@/common/monitoring/connection-sample';
import { FakeClock } from '../../../support/fake-clock';

function startSampler(overrides: Partial<Host> = {}) {
  const clock = new FakeClock();
  const sampler = new ConnectionSampler({ ...createSystemHost(clock), ...overrides });
  sampler.start();
  onTestFinished(() => sampler.stop());
  const sample = (port: number, sourcePorts: number[] = []): Promise<ConnectionSample> =>
    sampler.sample({ remotePorts: [port], localPorts: [port], sourcePorts });
  /** Other tests may fill the host's table, so that one sample does not reach its end. */
  async function sampleAll(port: number) {
    const samples: ConnectionSample[] = [];
    for (let count = 0; count < 30; count++) samples.push(await sample(port));
    return {
      outgoing: samples.flatMap(({ outgoing }) => outgoing)[0],
      incoming: samples.flatMap(({ incoming }) => incoming)[0],
    };
  }
  return { clock, sample, sampleAll };
}

async function listen(onConnection: (socket: Socket) => void, host?: string): Promise<number> {
  const server = createServer((socket) => onConnection(socket.on('error', () => {}).resume()));
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Connects from another process, which exits when the connection closes. */
async function connectProgram(port: number) {
  const script = `const socket = net.connect(${port}, '127.0.0.1', () => console.log(socket.localPort)).resume()`;
  const child = spawn(process.execPath, ['-e', script]);
  onTestFinished(() => void child.kill());
  const exited = once(child, 'exit');
  const [text] = await once(child.stdout, 'data');
  const sourcePorts = [Number.parseInt(String(text).replace(/^\D\[\d+m/, ''), 10)];
  return { exited, flow: { source: '127.0.0.1', sourcePorts, address: '127.0.0.1', port } };
}

describe('with real sockets', { tags: ['linux'] }, () => {
  test('both ends of a connection are listed, as IPv4 also on a dual-stack socket', async () => {
    const { sampleAll } = startSampler();
    const port = await listen(() => {});
    const { flow } = await connectProgram(port);
    expect(await sampleAll(port)).toEqual({ outgoing: flow, incoming: flow });
  });

  test('a connection that the service closed is listed on its side, unless the agent just started', async () => {
    const { clock, sampleAll } = startSampler();
    const port = await listen((socket) => socket.end(), '127.0.0.1');
    const { exited, flow } = await connectProgram(port);
    await exited;
    expect(await sampleAll(port)).toEqual({});
    await clock.advance(CLOSED_VISIBLE_MS);
    expect(await sampleAll(port)).toEqual({ incoming: flow });
  });

  test.each<[string, (port: number) => Socket]>([
    ['net.connect', (port) => connect(port, '127.0.0.1')],
    ['a new Socket', (port) => new Socket().connect(port, '127.0.0.1')],
    ['TLS', (port) => connectTls(port, '127.0.0.1')],
  ])("the agent's own connection through %s is omitted, open or closed", async (_, open) => {
    const { clock, sample, sampleAll } = startSampler();
    await clock.advance(CLOSED_VISIBLE_MS);
    const port = await listen(() => {});
    const socket = open(port).on('error', () => {});
    await once(socket, 'connect');
    const { localPort = 0 } = socket;
    await clock.advance(3_600_000);
    expect(await sampleAll(port)).toEqual({});
    await once(socket.destroy(), 'close');
    expect(await sampleAll(port)).toEqual({});
    expect((await sample(port, [localPort, 1])).agentPorts).toEqual([localPort]);
    await clock.advance(3_600_000);
    expect((await sample(port, [localPort])).agentPorts).toEqual([]);
  });
});

describe('with a recorded table', () => {
  const hex = (value: number, digits: number): string =>
    value.toString(16).toUpperCase().padStart(digits, '0');
  const visitor = (at: number, state = '01'): string =>
    `${String(at).padStart(4)}: 010200C0:0050 ${hex(at, 6)}0A:C350 ${state} 00000000:00000000 00:00000000 00000000 0 0 1\n`;

  function startOn(text: string) {
    const read = { bytes: 0 };
    async function* stream(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < text.length; at += 4_096) {
        read.bytes += 4_096;
        yield Buffer.from(text.slice(at, at + 4_096));
      }
    }
    const exists = (path: string): boolean => path === '/proc/net/tcp';
    return { read, ...startSampler({ arch: 'x86_64', stream, exists }) };
  }

  test('a large table is read in bounded parts, each after the last, and then again', async () => {
    const lines = Array.from({ length: 5 * SAMPLE_LINES }, (_, at) => visitor(at));
    const rare = '9999: 010200C0:C351 020200C0:18EB 01 00000000:00000000 00:00000000 0 0 0 1\n';
    const { read, sample } = startOn(lines.join('') + rare);
    const first = connectionSample.parse(await sample(80));
    expect(first.incoming).toHaveLength(SAMPLE_LIMITS.flows);
    expect(read.bytes).toBeLessThan(SAMPLE_LINES * visitor(0).length + 2 * 4_096);
    const found: number[] = [];
    for (let count = 0; count < 9; count++) found.push((await sample(6_379)).outgoing.length);
    expect(found).toEqual([0, 0, 0, 1, 0, 0, 0, 0, 1]);
  });

  test('beside a large table, a short one is read in every third sample', async () => {
    const large = Array.from({ length: 10 * SAMPLE_LINES }, (_, at) => visitor(at)).join('');
    const short = `0: ${'0'.repeat(24)}01000000:C351 ${'0'.repeat(24)}01000000:18EB 01 0\n`;
    async function* stream(path: string): AsyncGenerator<Uint8Array> {
      const text = path.endsWith('6') ? short : large;
      for (let at = 0; at < text.length; at += 4_096) yield Buffer.from(text.slice(at, at + 4_096));
    }
    const { sample } = startSampler({ arch: 'x86_64', stream, exists: () => true });
    const found: unknown[] = [];
    for (let count = 0; count < 4; count++) found.push((await sample(6_379)).outgoing[0]?.address);
    expect(found).toEqual(['::1', undefined, undefined, '::1']);
  });

  test('headings, attempts to connect and malformed lines are skipped', async () => {
    const skipped = ['02', '03', '07', '0A'].map((state, at) => visitor(at + 2, state));
    const malformed = ['  sl  local_address rem_address   st\n', '\n', '1: XY:0050 Z:0001 01\n'];
    const { clock, sample } = startOn([...malformed, ...skipped, visitor(1, '06')].join(''));
    await clock.advance(CLOSED_VISIBLE_MS);
    expect((await sample(80)).incoming).toEqual([
      { source: '10.1.0.0', sourcePorts: [50_000], address: '192.0.2.1', port: 80 },
    ]);
  });
});
