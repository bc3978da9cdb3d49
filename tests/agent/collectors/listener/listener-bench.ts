import { createSocket } from 'node:dgram';
import { connect, type Socket } from 'node:net';
import type { Collector, CollectorParameters } from '@/agent/collectors/define-collector';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { collectorScope } from '@/agent/monitoring/expression/collector-scope';
import { FakeClock } from '../../../support/fake-clock';
import { hostWith } from '../../../support/recorded-host';
import { bench } from '../runner-bench';

/** A pack listener in a real runner, on real sockets and a manual clock. */
export function listenerBench(
  collector: Collector,
  parameters: CollectorParameters,
  groups: readonly string[] = [],
) {
  const clock = new FakeClock();
  const host = {
    ...hostWith({}),
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs(),
  };
  const { name } = collector;
  const place = { path: name, level: 'core', fingerprint: '1', pack: name } as const;
  const packed = (given: CollectorParameters): PackedCollector => {
    return { kind: 'ready', collector, parameters: given, ...place };
  };
  const { told, runner } = bench([packed(parameters)], {
    clock,
    host,
    groups: () => new Set(groups),
  });
  const values = () => {
    const { samples = [] } = runner.tree(name) ?? {};
    return Object.fromEntries(samples.map(({ series, value }) => [series.path, value]));
  };
  return {
    clock,
    told,
    /** Runs the collector and returns its status. */
    run: () => runner.runNow(name),
    /** The latest values by path. */
    values,
    facts: () => Object(runner.tree(name)?.facts) as Record<string, string>,
    port: () => Number(/\d+$/.exec(Object(runner.tree(name)?.facts).listens_on)?.[0]),
    /** As `{{collector.…}}` sees it. */
    scope: collectorScope(
      { names: () => [name], report: () => runner.report(name), data: () => runner.tree(name) },
      clock,
    ),
    use: (given: CollectorParameters) => runner.use([packed(given)]),
    [Symbol.dispose]: () => runner.stop(),
  };
}

/** Sends packets from one port, and returns when they have arrived on this machine. */
export async function sendPackets(port: number, packets: readonly (string | Uint8Array)[]) {
  const socket = createSocket('udp4');
  for (const packet of packets) {
    await new Promise<void>((resolve, reject) => {
      socket.send(packet, port, '127.0.0.1', (error) => (error ? reject(error) : resolve()));
    });
    // Yield so that the in-process receiver can read.
    await turn();
  }
  socket.close();
  await turn();
}

async function turn(): Promise<void> {
  for (let times = 0; times < 2; times++) await new Promise((resolve) => setImmediate(resolve));
}

/** A connection and all data received on it. */
export function connection(port: number) {
  const socket: Socket = connect({ port, host: '127.0.0.1' });
  let heard = '';
  socket.on('data', (piece) => {
    heard += piece;
  });
  socket.on('error', () => undefined);
  const ended = new Promise<string>((resolve) => socket.on('close', () => resolve(heard)));
  return { socket, ended };
}
