import type { Condition } from './alert';

const KEY_PREFIX = 'external:server-';
const CHECK = 'server.reachable';

/** The alert that a zone's fallback notifier raises. The server resolves it when it returns. */
export function serverOutage(zone: string, observer: string, sinceMs: number): Condition {
  return {
    key: `${KEY_PREFIX}${zone}`,
    kind: 'external',
    nodeId: null,
    nodeName: '',
    zone,
    groups: [],
    check: CHECK,
    severity: 'critical',
    sinceMs,
    text: `${observer} cannot reach the server; devices may no longer be polled, and monitors and Prometheus rules may not be evaluated`,
    isFlapping: false,
  };
}

export function isServerOutage({ kind, key, check, nodeId }: Condition): boolean {
  return kind === 'external' && nodeId === null && check === CHECK && key.startsWith(KEY_PREFIX);
}
