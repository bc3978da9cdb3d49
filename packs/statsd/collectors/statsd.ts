import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { Intake } from '@/agent/collectors/listener/intake';
import { whyNotListening } from '@/agent/collectors/listener/listener-choice';
import { LISTENER_SHAPE, listenerData } from '@/agent/collectors/listener/listener-shape';
import { openUdpPort } from '@/agent/collectors/listener/udp-port';
import { received } from '@/agent/collectors/shape';
import { readSettings, type StatsdSettings } from '../settings';
import { StatsdWindow } from '../statsd-window';

/** Each run flushes the data received since the previous one. */
export default defineCollector({
  name: 'statsd',
  summary: 'Received StatsD counters, gauges, timers, sets and histograms.',
  intervalMs: 10_000,
  fix: 'Check the port with ss -lunp and the parameters with opsbro packs show statsd.',
  shape: {
    ...LISTENER_SHAPE,
    counters: received('Counter totals and rates.'),
    gauges: received('Latest gauge values.'),
    timers: received('Timer statistics in milliseconds.'),
    sets: received('Unique values per set.'),
    histograms: received('Histogram statistics.'),
  },
  async collect({ host, parameters, groups, keep, rate }) {
    const reason = whyNotListening('statsd', { parameters, groups });
    if (reason !== undefined) return notEligible(reason);
    const settings = readSettings(parameters);
    const listener = await keep(JSON.stringify(settings), () => open(settings, host));
    const { counters, gauges, timers, sets, histograms } = listener.window.flush(host.nowMs());
    const toSamples = (samples: typeof counters) => ({ current: samples, updates: samples });
    return {
      kind: 'data',
      data: {
        ...listenerData(listener.intake, listener.at, { host, rate }),
        counters: toSamples(counters),
        gauges: toSamples(gauges),
        timers: toSamples(timers),
        sets: toSamples(sets),
        histograms: toSamples(histograms),
      },
    };
  },
});

async function open({ at, linesPerSecondMax, ...limits }: StatsdSettings, host: Host) {
  const window = new StatsdWindow(limits, host.nowMs());
  const intake = new Intake({
    clock: host,
    linesPerSecondMax,
    take: (line, source) => window.take(line, source, host.nowMs()),
  });
  return { window, intake, ...(await openUdpPort(at, intake)) };
}
