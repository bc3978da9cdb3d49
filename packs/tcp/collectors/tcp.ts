import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { partitionTargets } from '@/agent/collectors/probe/partition-targets';
import { prepareTcp } from '@/agent/collectors/probe/prepare-probe';
import { readProbeTargets, type TimedTarget } from '@/agent/collectors/probe/read-probe-targets';
import { downTargets, PROBES_TIMEOUT_MS, runProbes } from '@/agent/collectors/probe/run-probes';
import {
  AVAILABILITY,
  availabilityOf,
  SPEED,
  speedOf,
} from '@/agent/collectors/probe/target-findings';
import { probeTcp, type TcpFinding, type TcpProbe } from '@/agent/collectors/probe/tcp-probe';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';

/** Connects and disconnects without sending data. */
export default defineCollector({
  name: 'tcp',
  summary: 'TCP port availability and connect time.',
  intervalMs: 30_000,
  timeoutMs: PROBES_TIMEOUT_MS,
  fix: 'Fix the tcp.targets parameter. For its format, run: opsbro packs show tcp',
  shape: {
    targets: each(
      'target',
      group({
        up: gauge(
          'count',
          'Set to 1 if the target accepts connections and sends the expected banner.',
        ),
        problem: optional(fact('Reason the target is down.')),
        address: optional(fact('Resolved IP address.')),
        dns_ms: optional(gauge('ms', 'DNS lookup time.')),
        connect_ms: optional(gauge('ms', 'Connect time, excluding DNS lookup.')),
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
      readTcpTargets([line], parameters.number('slow_ms')),
    );
    if (targets.length + invalid.length === 0)
      return notEligible('parameter tcp.targets is not set');
    const findings = await runProbes(targets, context, probeTcp);
    const entries = [...findings].map(([{ name }, finding]) => {
      const { up, problem, times }: Partial<TcpFinding> & typeof finding = finding;
      const { address, dnsMs, connectMs } = times ?? {};
      return [name, { up, problem, address, dns_ms: dnsMs, connect_ms: connectMs }] as const;
    });
    return {
      kind: 'data',
      data: {
        targets: Object.fromEntries(entries),
        availability: availabilityOf(findings, invalid),
        down: [...invalid, ...downTargets(findings)],
        ...speedOf<TcpFinding>(findings, ({ times }) =>
          times?.connectMs === undefined ? undefined : times.connectMs + (times.dnsMs ?? 0),
        ),
      },
    };
  },
});

/** @throws {Error} naming the target and what was expected */
export function readTcpTargets(
  texts: readonly string[],
  slowMs: number,
): (TimedTarget & TcpProbe)[] {
  return readProbeTargets(texts, {
    type: 'tcp',
    options: ['contains', 'timeout', 'slow'],
    slowMs,
    prepare: prepareTcp,
  });
}
