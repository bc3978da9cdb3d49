import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { TunnelOpening, TunnelRequester } from '@/agent/cluster/tunnel/tunnel-wire';
import { AppError } from '@/common/base/errors';
import { keyOf, ringOf, TransportRig, ZONE } from './transport-rig';

/** Both ends start paused, so that nothing is lost before a listener is attached. */
async function firstOf(stream: Duplex): Promise<string> {
  expect(stream.isPaused()).toBe(true);
  const first = once(stream, 'data');
  stream.resume();
  return String((await first)[0]);
}

describe('a tunnel through another agent', () => {
  let relay: TransportRig;
  let guest: TransportRig;
  let passed: { from: TunnelRequester; opening: TunnelOpening; stream: Duplex }[];
  let refusal: string | undefined;

  beforeEach(async () => {
    relay = await new TransportRig(ringOf('k'), 6).start();
    guest = await new TransportRig(ringOf('k'), 7).start();
    passed = [];
    refusal = undefined;
    relay.open.tunnels.serve({
      refusal: () => refusal,
      pass: (from, opening, stream) => passed.push({ from, opening, stream }),
    });
  });
  afterEach(() => {
    for (const { stream } of passed) stream.destroy();
    relay.remove();
    guest.remove();
  });

  const open = (hops = 1) =>
    guest.open.tunnels.open(relay.address, { hops }, new AbortController().signal);

  test('carries bytes both ways, including those sent before acceptance', async () => {
    const stream = await open(2);
    stream.write('up');
    const [only] = passed;
    if (only === undefined) throw new Error('nothing passed');
    expect(only.opening).toEqual({ hops: 2 });
    expect(only.from.seal).toBe(guest.seal);
    expect(await firstOf(only.stream)).toBe('up');
    only.stream.write('down');
    expect(await firstOf(stream)).toBe('down');
    stream.destroy();
    await once(only.stream, 'close');
  });

  test('does not count against the per-address limit', async () => {
    const streams = await Promise.all([open(), open(), open()]);
    streams.push(await open());
    expect(passed).toHaveLength(4);
    for (const stream of streams) stream.destroy();
  });

  test('that is refused says why', async () => {
    refusal = 'This agent is not a relay.';
    const failed = await open().catch((error: unknown) => error);
    expect(AppError.is(failed) && failed.code).toBe('FORBIDDEN');
    expect(String(failed)).toContain('This agent is not a relay.');
  });

  test('opens with an old key while that key is accepted', async () => {
    relay.keyring.replace([
      { zone: ZONE, bytes: keyOf('next'), state: 'use' },
      { zone: ZONE, bytes: keyOf('k'), state: 'accept' },
    ]);
    (await open()).destroy();
    expect(passed).toHaveLength(1);
    relay.keyring.replace([{ zone: ZONE, bytes: keyOf('next'), state: 'use' }]);
    await expect(open()).rejects.toThrow('does not respond to this zone key');
  });

  test('reports an unreachable peer or a wrong key', async () => {
    const nobody = guest.open.tunnels.open(
      '127.0.0.1:9',
      { hops: 0 },
      new AbortController().signal,
    );
    await expect(nobody).rejects.toThrow('connection refused');
    guest.keyring.replace([{ zone: ZONE, bytes: keyOf('x'), state: 'use' }]);
    await expect(open()).rejects.toThrow('does not respond to this zone key');
    expect(passed).toHaveLength(0);
  });

  test('closes immediately when aborted', async () => {
    const control = new AbortController();
    const opening = guest.open.tunnels.open(relay.address, { hops: 0 }, control.signal);
    control.abort();
    await expect(opening).rejects.toThrow('Failed to open a tunnel');
  });
});
