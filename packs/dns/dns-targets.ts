import type { DnsProbe } from '@/agent/collectors/probe/dns-probe';
import { prepareDns } from '@/agent/collectors/probe/prepare-probe';
import { readProbeTargets, type TimedTarget } from '@/agent/collectors/probe/read-probe-targets';

/** @throws {Error} naming the target and what was expected */
export function readDnsTargets(
  texts: readonly string[],
  slowMs: number,
): (TimedTarget & { readonly question: DnsProbe })[] {
  return readProbeTargets(texts, {
    type: 'dns',
    options: ['server', 'type', 'expect', 'timeout', 'slow'],
    slowMs,
    prepare: (definition) => ({ question: prepareDns(definition) }),
  });
}
