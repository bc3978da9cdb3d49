/**
 * The types of probe, in the order of the form. An agent receives the definition of a probe only if
 * it announces the type's capability, so a new type needs a capability that no release announces.
 * The schemas are in `probe-definition.ts`, which pages need not load.
 */
export const PROBE_TYPES = {
  http: { label: 'HTTP', capability: 'probe-definitions' },
  tcp: { label: 'TCP', capability: 'probe-definitions' },
  tls: { label: 'TLS', capability: 'probe-definitions' },
  dns: { label: 'DNS', capability: 'probe-definitions' },
  ping: { label: 'Ping', capability: 'probe-definitions' },
} as const;

export type ProbeType = keyof typeof PROBE_TYPES;
export type ProbeCapability = (typeof PROBE_TYPES)[ProbeType]['capability'];
export type MonitorType = ProbeType | 'heartbeat';

export const MONITOR_TYPES: readonly { readonly value: MonitorType; readonly label: string }[] = [
  ...Object.entries(PROBE_TYPES).map(([type, { label }]) => ({ value: type as ProbeType, label })),
  { value: 'heartbeat', label: 'Heartbeat' },
];
