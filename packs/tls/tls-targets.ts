import type { Host } from '@/agent/collectors/host';
import { prepareTls } from '@/agent/collectors/probe/prepare-probe';
import { readProbeTargets, type TimedTarget } from '@/agent/collectors/probe/read-probe-targets';
import type { TlsProbe } from '@/agent/collectors/probe/tls-probe';

export interface TlsTarget extends TlsProbe, TimedTarget {
  /** Whether the certificate must chain to a trusted CA. */
  readonly needsTrust: boolean;
}

/** @throws {Error} naming the target and what was expected */
export function readTlsTargets(texts: readonly string[], host: Host): TlsTarget[] {
  return readProbeTargets(texts, {
    type: 'tls',
    options: ['servername', 'ca', 'trust', 'timeout'],
    prepare: (definition) => ({ ...prepareTls(definition, host), needsTrust: definition.verify }),
  });
}
