import { Intake } from '@/agent/collectors/listener/intake';
import { openUdpPort } from '@/agent/collectors/listener/udp-port';
import { StatsdWindow } from '@/packs/statsd/statsd-window';
import type { ListenerCount } from './listeners';

/** Runs the `statsd` collector components standalone; the argument is the port. */
const FLUSH_MS = 1_000;
const nowMs = () => performance.now();

const window = new StatsdWindow(
  { percentiles: [90, 99], perSenderMax: 1_900, idleMs: 3_600_000 },
  nowMs(),
);
const intake = new Intake({
  clock: { nowMs },
  linesPerSecondMax: Number.POSITIVE_INFINITY,
  take: (line, source) => window.take(line, source, nowMs()),
});
await openUdpPort({ address: '127.0.0.1', port: Number(process.argv[2]) }, intake);
setInterval(() => {
  window.flush(nowMs());
  const count: ListenerCount = { taken: intake.report().taken };
  process.send?.(count);
}, FLUSH_MS);
