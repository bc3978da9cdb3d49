import { isIP } from 'node:net';
import type { DnsProbe } from '@/agent/collectors/probe/dns-probe';
import { type ProbeTarget, readTargets } from '@/agent/collectors/probe/probe-target';
import { PROBE_TIMEOUT_MS, PROBE_TIMEOUT_MS_MAX } from '@/agent/collectors/probe/run-probes';
import { asciiHost } from '@/common/base/ascii-host';
import { DNS_RECORDS, type DnsRecordType } from '@/common/monitoring/probe';
import { splitRecords } from '@/common/monitoring/probe-expectations';

/** `name` is the display name; `question` is the DNS query. */
export interface DnsTarget {
  readonly name: string;
  readonly question: DnsProbe;
  readonly timeoutMs: number;
  readonly slowMs: number;
}

/** @throws {Error} naming the target and what was expected */
export function readDnsTargets(texts: readonly string[], slowMs: number): DnsTarget[] {
  const targets = readTargets(texts, {
    parameter: 'dns.targets',
    options: ['server', 'type', 'expect', 'timeout', 'slow'],
    nameOf: (target) => target,
  });
  const maxMs = PROBE_TIMEOUT_MS_MAX;
  return targets.map((target) => {
    const timeoutMs = target.durationMs('timeout', { defaultMs: PROBE_TIMEOUT_MS, maxMs });
    const question = {
      name: nameIn(target),
      type: typeOf(target),
      server: serverOf(target),
      expected: splitRecords(target.option('expect') ?? ''),
      timeoutMs,
    };
    const slow = target.durationMs('slow', { defaultMs: slowMs, maxMs });
    return { name: target.name, question, timeoutMs, slowMs: slow };
  });
}

function nameIn({ target, fault }: ProbeTarget): string {
  const name = asciiHost(target);
  if (/^[\w*][\w.:*-]{0,252}$/.test(name) || isIP(name) !== 0) return name;
  throw fault('expected a name such as shop.example');
}

function typeOf({ option, fault }: ProbeTarget): DnsRecordType {
  const text = (option('type') ?? 'A').toUpperCase();
  const type = DNS_RECORDS.find((each) => each === text);
  if (type !== undefined) return type;
  throw fault(`type=${text}: expected one of ${DNS_RECORDS.join(', ')}`);
}

/** Requires an IP address, because resolving a hostname would depend on another DNS server. */
function serverOf({ option, fault }: ProbeTarget): string | undefined {
  const text = option('server');
  if (text === undefined) return undefined;
  if (isIP(asciiHost(text)) !== 0) return asciiHost(text);
  const [, six, four, port] = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(text) ?? [];
  const isAddress = isIP(six ?? '') === 6 || isIP(four ?? '') === 4;
  if (isAddress && Number(port) >= 1 && Number(port) <= 65_535) return text;
  throw fault(
    `server=${text}: expected an address such as 192.0.2.53, 127.0.0.1:5353 or [::1]:5353`,
  );
}
