import { DAY_MS } from '@/common/base/duration';
import type { TlsView } from '@/common/fleet/enrolment';

type Ending = Pick<TlsView, 'mode' | 'notAfterMs'>;

/** By this point, automatic renewal has been failing for weeks. */
const SOON_MS = 7 * DAY_MS;

/** Certificate problems, one sentence each. Self-signed certificates renew automatically. */
export function tlsProblems(tls: Ending, nowMs: number): string[] {
  const { mode, notAfterMs } = tls;
  if (mode !== 'given' || notAfterMs === null || notAfterMs - nowMs > SOON_MS) return [];
  const when = new Date(notAfterMs).toUTCString();
  const what = 'replace the files at OPSBRO_TLS_CERT and OPSBRO_TLS_KEY';
  if (!isExpired(tls, nowMs)) return [`The certificate expires ${when}: ${what}.`];
  return [`The certificate expired ${when}, and browsers reject it: ${what}.`];
}

export function isExpired({ notAfterMs }: Pick<TlsView, 'notAfterMs'>, nowMs: number): boolean {
  return notAfterMs !== null && notAfterMs <= nowMs;
}
