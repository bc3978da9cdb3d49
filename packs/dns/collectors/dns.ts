import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { type DnsFinding, probeDns } from '@/agent/collectors/probe/dns-probe';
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
import { readDnsTargets } from '../dns-targets';

/** Queries DNS servers directly, bypassing `/etc/hosts` and local caches. */
export default defineCollector({
  name: 'dns',
  summary: 'DNS query results and response times.',
  intervalMs: 30_000,
  timeoutMs: PROBES_TIMEOUT_MS,
  fix: 'Fix the dns.targets parameter. For its format, run: opsbro packs show dns',
  shape: {
    targets: each(
      'target',
      group({
        up: gauge('count', 'Set to 1 if the response contains the expected records, otherwise 0.'),
        problem: optional(fact('Reason the target is down.')),
        latency_ms: optional(gauge('ms', 'Response time.')),
        answer_count: optional(gauge('count', 'Number of records returned.')),
        answers: optional(fact<readonly string[]>('First records returned, sorted.')),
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
      readDnsTargets([line], parameters.number('slow_ms')),
    );
    if (targets.length + invalid.length === 0)
      return notEligible('parameter dns.targets is not set');
    const findings = await runProbes(targets, context, ({ question }, run) =>
      probeDns(question, run),
    );
    const entries = [...findings].map(([{ name }, finding]) => [name, metricsOf(finding)] as const);
    return {
      kind: 'data',
      data: {
        targets: Object.fromEntries(entries),
        availability: availabilityOf(findings, invalid),
        down: [...invalid, ...downTargets(findings)],
        ...speedOf(findings, ({ latencyMs }: Partial<DnsFinding>) => latencyMs),
      },
    };
  },
});

function metricsOf(finding: ProbeFinding | DnsFinding) {
  const { up, problem } = finding;
  if (!('answers' in finding)) return { up, problem };
  const { latencyMs, answerCount, answers } = finding;
  return { up, problem, latency_ms: latencyMs, answer_count: answerCount, answers };
}
