import { createSocket } from 'node:dgram';
import { afterEach, expect, test, vi } from 'vitest';
import { encodePacket } from '@/agent/cluster/gossip/codec/packet-codec';
import type { Packet } from '@/agent/cluster/gossip/message';
import { KeyCipher } from '@/agent/cluster/transport/key-cipher';
import { ReplayGuard } from '@/agent/cluster/transport/replay-guard';
import { FakeClock } from '../../../support/fake-clock';
import { ringOf, TransportRig, ZONE } from './transport-rig';

const FROM = { host: '127.0.0.1', port: 9 };

let rig: TransportRig;
afterEach(() => rig.remove());

/** @returns a function that builds the next datagram of one member's run */
function senderOf(digit: string): (packet?: Packet) => Buffer {
  const sealing = new KeyCipher({
    ...{ keyring: ringOf('k'), seal: digit.repeat(16), epoch: { valueMs: 1 } },
    guard: new ReplayGuard(undefined),
  });
  return (packet = { kind: 'broadcasts', broadcasts: [] }) =>
    sealing.sealDatagram(encodePacket(packet), ZONE) ?? Buffer.of();
}

test('during a flood of forgeries, members get through, and a newcomer in the next second', async () => {
  const clock = new FakeClock();
  rig = await new TransportRig(ringOf('k'), 4).start({ clock });
  const { transport } = rig.open;
  const heard: string[] = [];
  transport.listen({
    packet: ({ seal }) => heard.push(seal.charAt(0)),
    request: () => ({ kind: 'pong' }),
  });
  const [member, newcomer] = [senderOf('1'), senderOf('2')];
  const forged = senderOf('3')().fill(0, 30);
  transport.datagram(member(), FROM);
  for (let sent = 0; sent < 2_500; sent++) transport.datagram(forged, FROM);
  expect(rig.dropped).toMatchObject({ forged: 2_000, 'too-many': 500 });
  for (const next of [member, newcomer]) transport.datagram(next(), FROM);
  expect(heard).toEqual(['1', '1']);
  await clock.advance(1_000);
  transport.datagram(newcomer(), FROM);
  expect(heard).toEqual(['1', '1', '2']);
});

test.each([
  ['keeps up takes all of a burst', 1, 0],
  ['has been behind for a second drops what waits but an ack', 50, 46],
])('a member that %s, and receives later packets', async (_, eachMs, overdue) => {
  const clock = new FakeClock();
  let spentMs = 0;
  vi.spyOn(clock, 'nowMs').mockImplementation(() => spentMs);
  rig = await new TransportRig(ringOf('k'), 4).start({ clock });
  const { address, counters, transport } = rig.open;
  const wasBehind: boolean[] = [];
  transport.listen({
    packet() {
      spentMs += eachMs;
      wasBehind.push(transport.isBehind());
    },
    request: () => ({ kind: 'pong' }),
  });
  const next = senderOf('1');
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.connect(address.port, address.host, resolve));
  // A connected socket sends immediately, so all are queued before the first is read.
  for (let sent = 0; sent < 99; sent++) socket.send(next());
  socket.send(next({ kind: 'ack', sequence: 1, broadcasts: [] }));
  await vi.waitUntil(() => counters.packetsIn === 100);
  socket.send(next());
  await vi.waitUntil(() => counters.packetsIn === 101);
  socket.close();
  expect(rig.dropped.overdue).toBe(overdue);
  expect(wasBehind.slice(-2)).toEqual([true, false]);
});
