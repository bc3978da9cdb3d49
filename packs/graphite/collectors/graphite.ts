import {
  type CollectorParameters,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { Intake } from '@/agent/collectors/listener/intake';
import { checkAddress } from '@/agent/collectors/listener/listen-address';
import { whyNotListening } from '@/agent/collectors/listener/listener-choice';
import { LISTENER_SHAPE, listenerData } from '@/agent/collectors/listener/listener-shape';
import { openTcpPort } from '@/agent/collectors/listener/tcp-port';
import { openUdpPort } from '@/agent/collectors/listener/udp-port';
import { gauge, received } from '@/agent/collectors/shape';
import { GraphiteWindow } from '../graphite-window';

/** Each run reports the data received since the previous one. */
export default defineCollector({
  name: 'graphite',
  summary: 'Graphite plaintext metrics received over TCP and UDP.',
  intervalMs: 10_000,
  fix: 'Check the port with ss -lntup and the parameters with opsbro packs show graphite.',
  shape: {
    ...LISTENER_SHAPE,
    connections: gauge('count', 'Open TCP connections.'),
    metrics: received('Received values with their original timestamps.'),
  },
  async collect({ host, parameters, groups, keep, rate }) {
    const reason = whyNotListening('graphite', { parameters, groups });
    if (reason !== undefined) return notEligible(reason);
    const settings = readSettings(parameters);
    const { window, intake, tcp } = await keep(JSON.stringify(settings), () =>
      open(settings, host),
    );
    tcp.closeIdle();
    return {
      kind: 'data',
      data: {
        ...listenerData(intake, tcp.at, { host, rate }),
        connections: tcp.connections,
        metrics: window.flush(host.nowMs()),
      },
    };
  },
});

/** @throws {Error} naming the parameter and what was expected */
function readSettings(parameters: CollectorParameters) {
  const address = parameters.text('address');
  checkAddress(address, 'graphite.address');
  return {
    at: { address, port: parameters.whole('port') },
    linesPerSecondMax: parameters.whole('lines_per_second'),
    perSenderMax: parameters.whole('series_max'),
    idleMs: parameters.whole('idle_minutes') * 60_000,
  };
}

async function open(
  { at, linesPerSecondMax, ...limits }: ReturnType<typeof readSettings>,
  host: Host,
) {
  const window = new GraphiteWindow(limits);
  const intake = new Intake({
    clock: host,
    linesPerSecondMax,
    take: (line, source) =>
      window.take(line, source, { nowMs: host.nowMs(), wallMs: host.wallMs() }),
  });
  const tcp = await openTcpPort(at, { clock: host, intake, refuse: refusePickle });
  try {
    const udp = await openUdpPort(tcp.at, intake);
    const close = () => {
      tcp.close();
      udp.close();
    };
    return { window, intake, tcp, close };
  } catch (error) {
    tcp.close();
    throw error;
  }
}

/**
 * A pickle message starts with a four-byte length whose first byte is zero. Plaintext never does.
 */
function refusePickle(bytes: Buffer): string | undefined {
  if (bytes[0] !== 0) return undefined;
  return 'The pickle protocol is not supported. Send lines: name value time. In carbon-relay: DESTINATION_PROTOCOL = line.';
}
