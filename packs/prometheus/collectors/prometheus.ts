import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { downTargets, PROBES_TIMEOUT_MS, runProbes } from '@/agent/collectors/probe/run-probes';
import { AVAILABILITY, availabilityOf } from '@/agent/collectors/probe/target-findings';
import type { Sample } from '@/agent/collectors/report-sink';
import { counter, each, fact, gauge, group, optional, received } from '@/agent/collectors/shape';
import { isMarker } from '@/common/metrics/series/stale-marker';
import { ExporterRegistry } from '../exporter-registry';
import { type ScrapeFinding, scrape } from '../scrape';
import { readScrapeTargets } from '../scrape-targets';

const MIB = 1_048_576;

/** Contacts only the targets and does not follow redirects. */
export default defineCollector({
  name: 'prometheus',
  summary: 'Metrics scraped from Prometheus exporters, such as node_exporter.',
  intervalMs: 15_000,
  timeoutMs: PROBES_TIMEOUT_MS,
  fix: 'Fix the prometheus.targets parameter. For its format, run: opsbro packs show prometheus',
  shape: {
    targets: each(
      'target',
      group({
        up: gauge('count', 'Set to 1 if the scrape succeeded, otherwise 0.'),
        problem: optional(fact('Reason the target is down.')),
        malformed: optional(fact<readonly string[]>('First invalid lines in the response.')),
        duration_ms: optional(gauge('ms', 'Scrape duration.')),
        samples: gauge('count', 'Samples accepted.'),
      }),
    ),
    availability: AVAILABILITY,
    down: fact<string[]>('Targets that are down, with reasons.'),
    refused: each('reason', counter('count', 'Lines rejected for this reason.')),
    metrics: received('Scraped metrics with their original names and labels.'),
  },
  async collect(context) {
    const { host, parameters, keep } = context;
    const { targets, invalid } = readScrapeTargets(parameters.texts('targets'), host.hostname);
    const hasNodeMetrics = parameters.flag('node_metrics') && host.platform === 'linux';
    if (targets.length + invalid.length === 0 && !hasNodeMetrics)
      return notEligible('parameter prometheus.targets is not set');
    const perSenderMax = parameters.whole('series_max');
    const registry = await keep(`${perSenderMax}`, async () =>
      Object.assign(new ExporterRegistry({ perSenderMax, idleMs: 0 }), { close: () => undefined }),
    );
    const bytesMax = parameters.whole('size_max') * MIB;
    const findings = await runProbes(targets, context, (target, run) =>
      scrape(target, { ...run, bytesMax }),
    );
    const at = { nowMs: host.nowMs(), wallMs: host.wallMs() };
    const entries = [...findings].map(([target, finding]) => {
      const { up, problem, exposition, durationMs }: ScrapeFinding = finding;
      const samples = exposition === undefined ? [] : registry.samples({ target, exposition }, at);
      const malformed = exposition?.malformed;
      const data = { up, problem, malformed, duration_ms: durationMs, samples: samples.length };
      return { name: target.name, data, samples, up: registry.up(target, up) };
    });
    const own = hasNodeMetrics ? await nodeSamples(host, registry) : [];
    registry.forget(at.nowMs);
    const scraped = [...entries.flatMap((each) => each.samples), ...own];
    // An exporter's own `up` is kept. Of targets with the same labels, one that is down wins.
    const statuses = entries.flatMap((each) => each.up).sort((a, b) => b.value - a.value);
    const up = new Map(statuses.map((sample) => [sample.series.path, sample]));
    for (const { series } of scraped) up.delete(series.path);
    const samples = [...scraped, ...up.values()];
    return {
      kind: 'data',
      data: {
        targets: Object.fromEntries(entries.map(({ name, data }) => [name, data])),
        availability: availabilityOf(findings, invalid),
        down: [...invalid, ...downTargets(findings)],
        refused: { ...registry.refused },
        metrics: {
          current: samples.filter(({ value }) => !isMarker(value)),
          updates: [...samples, ...registry.staleMarkers(samples)],
        },
      },
    };
  },
});

async function nodeSamples(host: Host, registry: ExporterRegistry): Promise<Sample[]> {
  const { readNodeMetrics } = await import('../node-metrics');
  const labels = { job: 'node', instance: host.hostname };
  const target = { name: 'node', url: '', labels, isWanted: () => true, timeoutMs: 0 };
  const exposition = await readNodeMetrics(host);
  const at = { nowMs: host.nowMs(), wallMs: host.wallMs() };
  return [...registry.samples({ target, exposition }, at), ...registry.up(target, 1)];
}
