import type { Condition } from './alert';
import { checkOf, externalSubject } from './problem-sources';

/** The alert that a zone's fallback notifier raises. The server resolves it when it returns. */
export function serverOutage(
  zone: string,
  observer: string,
  sinceMs: number,
  rejection?: string,
): Condition {
  const problem =
    rejection === undefined
      ? `${observer} cannot reach the server`
      : `the server rejects the reports of ${observer} (${rejection})`;
  return {
    ...externalSubject(`server-${zone}`, checkOf('server-outage')),
    zone,
    severity: 'critical',
    sinceMs,
    text: `${problem}; devices may no longer be polled, and monitors and Prometheus rules may not be evaluated`,
  };
}

/** Also checks the key, so that an agent cannot claim another source's problem. */
export function isServerOutage({ kind, key, check, nodeId }: Condition): boolean {
  const own = serverOutage('', '', 0);
  return kind === own.kind && nodeId === null && check === own.check && key.startsWith(own.key);
}
