import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { type HttpFinding, probeHttp } from '@/agent/collectors/probe/http-probe';
import { partitionTargets } from '@/agent/collectors/probe/partition-targets';
import {
  downTargets,
  PROBES_TIMEOUT_MS,
  type ProbeFinding,
  runProbes,
} from '@/agent/collectors/probe/run-probes';
import {
  AVAILABILITY,
  availabilityOf,
  SPEED,
  speedOf,
} from '@/agent/collectors/probe/target-findings';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { readHttpTargets } from '../http-targets';

/** Contacts only the targets, and follows redirects only if a target enables it. */
export default defineCollector({
  name: 'http',
  summary: 'HTTP probe results with timing per phase.',
  intervalMs: 30_000,
  timeoutMs: PROBES_TIMEOUT_MS,
  fix: 'Fix the http.targets parameter. For its format, run: opsbro packs show http',
  shape: {
    targets: each(
      'target',
      group({
        up: gauge('count', 'Set to 1 if the target returns the expected response, otherwise 0.'),
        problem: optional(fact('Reason the target is down.')),
        address: optional(fact('Resolved IP address.')),
        status: optional(gauge('count', 'HTTP status code, such as 200.')),
        dns_ms: optional(gauge('ms', 'DNS lookup time.')),
        connect_ms: optional(gauge('ms', 'Connect time, excluding DNS lookup.')),
        tls_ms: optional(gauge('ms', 'TLS handshake time.')),
        first_byte_ms: optional(gauge('ms', 'Time from request to first byte.')),
        total_ms: optional(gauge('ms', 'Total time, including redirects.')),
        size_bytes: optional(gauge('bytes', 'Body bytes read.')),
      }),
    ),
    availability: AVAILABILITY,
    speed: SPEED,
    down: fact<string[]>('Targets that are down, with reasons.'),
    slow: fact<string[]>('Slow targets, with response times.'),
  },
  async collect(context) {
    const { parameters } = context;
    const { targets, invalid } = partitionTargets(parameters.texts('targets'), (line) =>
      readHttpTargets([line], parameters.number('slow_ms'), context),
    );
    if (targets.length + invalid.length === 0)
      return notEligible('parameter http.targets is not set');
    const findings = await runProbes(targets, context, probeHttp);
    const entries = [...findings].map(([{ name }, finding]) => [name, metricsOf(finding)] as const);
    return {
      kind: 'data',
      data: {
        targets: Object.fromEntries(entries),
        availability: availabilityOf(findings, invalid),
        down: [...invalid, ...downTargets(findings)],
        ...speedOf(findings, ({ totalMs }: HttpFinding) => totalMs),
      },
    };
  },
});

function metricsOf(finding: ProbeFinding | HttpFinding) {
  const { up, problem, status, sizeBytes, firstByteMs, totalMs, times }: HttpFinding = finding;
  return {
    up,
    problem,
    status,
    address: times?.address,
    dns_ms: times?.dnsMs,
    connect_ms: times?.connectMs,
    tls_ms: times?.tlsMs,
    first_byte_ms: firstByteMs,
    total_ms: totalMs,
    size_bytes: sizeBytes,
  };
}
