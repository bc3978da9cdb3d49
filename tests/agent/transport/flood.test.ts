import { afterEach, expect, test } from 'vitest';
import { encodePacket } from '@/agent/gossip/codec/packet-codec';
import { KeySealing } from '@/agent/transport/key-sealing';
import { ReplayGuard } from '@/agent/transport/replay-guard';
import { FakeClock } from '../../support/fake-clock';
import { ringOf, TransportRig, ZONE } from './transport-rig';

const FROM = { host: '127.0.0.1', port: 9 };

let rig: TransportRig;
afterEach(() => rig.remove());

/** @returns makes the next datagram of one member's run */
function senderOf(digit: string): () => Buffer {
  const sealing = new KeySealing({
    ...{ keyring: ringOf('k'), seal: digit.repeat(16), epoch: { valueMs: 1 } },
    guard: new ReplayGuard(undefined),
  });
  return () => sealing.sealDatagram(encodePacket({ kind: 'news', news: [] }), ZONE) ?? Buffer.of();
}

test('in a flood of forgeries members are heard, and a newcomer with the next second', async () => {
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
