import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { deflateRawSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { RecordReader, recordBytes } from '@/agent/cluster/transport/record-reader';
import { decodeBody, encodeBody, INFLATED_BYTES_MAX } from '@/agent/cluster/transport/stream-body';
import { STREAM_LIMITS } from '@/agent/cluster/transport/stream-limits';
import { seededRandom } from '@/common/base/random';
import { FakeClock } from '../../../support/fake-clock';
import { GossipSamples } from '../../../support/gossip-samples';
import { keyOf, ringOf, TransportRig, ZONE } from './transport-rig';

describe('a record', () => {
  const record = Buffer.from('a record of some length');

  test('is reassembled from chunks of any size, keeping trailing bytes', () => {
    const bytes = Buffer.concat([recordBytes(record), Buffer.from('more')]);
    for (let size = 1; size <= bytes.length; size++) {
      const reader = new RecordReader(100);
      const rests: Buffer[] = [];
      for (let at = 0; at < bytes.length && rests.length === 0; at += size) {
        reader.push(bytes.subarray(at, at + size));
        const done = reader.done();
        if (done === undefined) continue;
        expect(done.record).toEqual(record);
        rests.push(done.rest, bytes.subarray(at + size));
      }
      expect(Buffer.concat(rests).toString()).toBe('more');
    }
  });

  test('is detected as oversized from its first four bytes', () => {
    const reader = new RecordReader(100);
    reader.push(Buffer.from([0, 0, 0]));
    expect(reader.isTooLarge).toBe(false);
    reader.push(Buffer.from([101]));
    expect(reader.isTooLarge).toBe(true);
    expect(reader.done()).toBeUndefined();
  });
});

describe('a body', () => {
  test('is compressed when worthwhile and round-trips', () => {
    const bytes = Buffer.alloc(10_000, 'abc');
    const body = encodeBody({ purpose: 'question', bytes });
    expect(body.length).toBeLessThan(200);
    expect(decodeBody(body)).toEqual({ purpose: 'question', bytes });
    const short = Buffer.from('abc');
    expect(encodeBody({ purpose: 'tunnel', bytes: short })).toHaveLength(4);
  });

  test('is limited to eight megabytes when decompressed', () => {
    const bomb = Buffer.concat([Buffer.of(0x80), deflateRawSync(Buffer.alloc(32 * 1024 * 1024))]);
    expect(bomb.length).toBeLessThan(70_000);
    expect(INFLATED_BYTES_MAX).toBe(8 * 1024 * 1024);
    expect(decodeBody(bomb)).toBeUndefined();
  });

  test.each([[[]], [[9, 1]], [[0x80, 0xff, 0xff]]])('rejects %j', (bytes) => {
    expect(decodeBody(Buffer.from(bytes))).toBeUndefined();
  });
});

describe('a connection', () => {
  const clock = new FakeClock();
  let rig: TransportRig;
  let guest: TransportRig;
  const sockets: Socket[] = [];
  const some = new GossipSamples(seededRandom(51));

  beforeEach(async () => {
    rig = await new TransportRig(ringOf('k'), 4).start({ clock });
    guest = await new TransportRig(ringOf('k'), 5).start();
    rig.open.transport.listen({ packet: () => undefined, request: () => ({ kind: 'pong' }) });
  });
  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
    rig.remove();
    guest.remove();
  });

  /** @param from any local loopback address */
  async function visit(from = '127.0.0.1') {
    const { host, port } = rig.open.address;
    const socket = connect({ host, port, localAddress: from });
    sockets.push(socket);
    const heard = { bytes: 0, isClosed: false };
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      heard.bytes += chunk.length;
    });
    socket.on('close', () => {
      heard.isClosed = true;
    });
    await once(socket, 'connect');
    return { socket, heard };
  }

  function ask(): Promise<unknown> {
    const request = { kind: 'ping', target: some.id() } as const;
    return new Promise((resolve) => {
      guest.open.transport.request(rig.address, request, 5_000, resolve);
    });
  }

  test('is closed after ten idle seconds', async () => {
    const { heard } = await visit();
    await vi.waitUntil(() => rig.open.counters.streamsIn === 1);
    await clock.advance(9_999);
    expect(rig.dropped.slow).toBe(0);
    await clock.advance(1);
    expect(rig.dropped.slow).toBe(1);
    await vi.waitUntil(() => heard.isClosed);
    expect(heard.bytes).toBe(0);
  });

  test('waits while its address already has three open', async () => {
    const three = [await visit(), await visit(), await visit()];
    const answer = ask();
    await vi.waitUntil(() => rig.open.counters.streamsIn === 4);
    expect(rig.open.counters.streamBytesIn).toBe(0);
    three[1]?.socket.destroy();
    expect(await answer).toEqual({ kind: 'pong' });
    expect(rig.dropped['too-many']).toBe(0);
  });

  test('that sent nothing is closed when another needs its slot', {
    tags: ['loopback'],
  }, async () => {
    const silent: Awaited<ReturnType<typeof visit>>[] = [];
    for (let host = 1; host <= 16; host++) silent.push(await visit(`127.0.1.${host}`));
    await vi.waitUntil(() => rig.open.counters.streamsIn === 16);
    await clock.advance(STREAM_LIMITS.silentMs);
    expect(rig.dropped['too-many']).toBe(0);
    const answer = ask();
    await vi.waitUntil(() => rig.open.counters.streamsIn === 17);
    await clock.advance(STREAM_LIMITS.silentMs);
    expect(await answer).toEqual({ kind: 'pong' });
    expect(rig.dropped['too-many']).toBe(16);
    await vi.waitUntil(() => silent.every(({ heard }) => heard.isClosed));
  });

  test('flood from a few addresses does not block others', { tags: ['loopback'] }, async () => {
    const { visitors, visitorsEach } = STREAM_LIMITS;
    const crowd = Array.from({ length: visitors }, (_, index) => {
      return visit(`127.0.2.${1 + Math.floor(index / visitorsEach)}`);
    });
    await Promise.all(crowd);
    await vi.waitUntil(() => rig.open.counters.streamsIn === visitors, { timeout: 60_000 });
    expect(await ask()).toEqual({ kind: 'pong' });
    expect(rig.dropped['too-many']).toBe(1);
  });

  test.each([
    ['a length of four gigabytes', [0xff, 0xff, 0xff, 0xff], 'too-large'],
    [
      'another protocol',
      [...Buffer.from('\0\0\0\u0040GET / HTTP/1.1\r\nHost: x\r\n'.repeat(4))],
      'foreign',
    ],
    ['a key that nobody has', [0, 0, 1, 0, 0x4f, 0x42, 1, ...new Array(60).fill(9)], 'unknown-key'],
  ] as const)('with %s is closed without a byte', async (_, bytes, cause) => {
    const { socket, heard } = await visit();
    socket.write(Uint8Array.from(bytes));
    await vi.waitUntil(() => heard.isClosed);
    expect(heard.bytes).toBe(0);
    expect(rig.dropped[cause]).toBe(1);
  });

  test('with a replayed request gets a challenge and no response', async () => {
    const recorded: Buffer[] = [];
    const tap = createServer((near) => {
      const far = connect(rig.open.address);
      sockets.push(near, far);
      near.on('data', (chunk) => recorded.push(chunk));
      near.pipe(far).pipe(near);
    });
    await new Promise<void>((resolve) => tap.listen(0, '127.0.0.1', resolve));
    const place = tap.address();
    if (place === null || typeof place === 'string') throw new Error('no port');
    const answers: unknown[] = [];
    const request = { kind: 'ping', target: some.id() } as const;
    guest.open.transport.request(`127.0.0.1:${place.port}`, request, 5_000, (answer) => {
      answers.push(answer);
    });
    await vi.waitUntil(() => answers.length > 0);
    expect(answers).toEqual([{ kind: 'pong' }]);
    const asked = vi.fn(() => ({ kind: 'pong' }) as const);
    rig.open.transport.listen({ packet: () => undefined, request: asked });
    const { socket, heard } = await visit();
    const question = Buffer.concat(recorded);
    socket.write(question);
    const [challenge] = await once(socket, 'data');
    socket.write(challenge);
    await vi.waitUntil(() => heard.isClosed);
    expect(heard.bytes).toBe(challenge.length);
    expect(heard.bytes).toBeLessThan(question.length);
    expect(rig.dropped).toMatchObject({ replayed: 1, forged: 1 });
    expect(asked).not.toHaveBeenCalled();
    tap.close();
  });

  test('originates from the listen address, as datagrams do', { tags: ['loopback'] }, async () => {
    const sources: (string | undefined)[] = [];
    const door = createServer((socket) => {
      sources.push(socket.remoteAddress);
      socket.destroy();
    });
    await new Promise<void>((resolve) => door.listen(0, '127.0.0.1', resolve));
    const { port } = door.address() as AddressInfo;
    const request = { kind: 'ping', target: some.id() } as const;
    for (const host of ['127.0.0.9', '0.0.0.0']) {
      guest.stop();
      await guest.start({ listen: { host, port: 0 } });
      await new Promise((resolve) => {
        guest.open.transport.request(`127.0.0.1:${port}`, request, 5_000, resolve);
      });
    }
    expect(sources).toEqual(['127.0.0.9', '127.0.0.1']);
    door.close();
  });

  test("from a superseded run is informed once the newer run's metadata is known", async () => {
    expect(await ask()).toEqual({ kind: 'pong' });
    const bootEpochMs = guest.epoch.valueMs;
    guest.stop();
    await guest.start({ epoch: { valueMs: bootEpochMs - 1_000 } });
    expect(await ask()).toEqual({ kind: 'pong' });
    const laterRun = () => cardOfRun(bootEpochMs);
    rig.open.transport.listen({
      packet: () => undefined,
      request: () => ({ kind: 'pong' }),
      laterRun,
    });
    expect(await ask()).toMatchObject({
      kind: 'declined',
      reason: expect.stringContaining('A newer instance'),
    });
  });

  test("from a superseded run with another zone's key is informed without metadata", async () => {
    const below = { zone: 'montmartre', bytes: keyOf('m'), state: 'use' } as const;
    rig.keyring.replace([{ zone: ZONE, bytes: keyOf('k'), state: 'use' }, below]);
    guest.keyring.replace([below]);
    const later = cardOfRun(2_000);
    rig.open.transport.listen({
      packet: () => undefined,
      request: () => ({ kind: 'pong' }),
      laterRun: ({ zone }) => (zone === ZONE ? later : undefined),
    });
    const answers = [];
    for (const valueMs of [2_000, 1_000]) {
      guest.stop();
      await guest.start({ zone: below.zone, epoch: { valueMs } });
      answers.push(await ask());
    }
    const declined = { kind: 'declined', reason: expect.stringContaining('A newer instance') };
    expect(answers).toEqual([{ kind: 'pong' }, declined]);
  });

  function cardOfRun(bootEpochMs: number) {
    const metadata = { ...some.card(), bootEpochMs };
    const lineage = { firstKey: some.bytes(32), successions: [] };
    return { kind: 'alive', metadata, lineage, signature: some.bytes(64) } as const;
  }
});
