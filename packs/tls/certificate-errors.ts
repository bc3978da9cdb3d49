import type { ChainExpiry } from '@/agent/collectors/probe/certificate-expiry';
import type { ProbeFinding } from '@/agent/collectors/probe/run-probes';
import type { TlsFinding } from '@/agent/collectors/probe/tls-probe';
import { DAY_MS } from '@/common/base/duration';
import type { TlsTarget } from './tls-targets';

export interface CertificateFinding extends TlsFinding {
  readonly expiry: ChainExpiry;
}

export interface ExpiryThresholds {
  readonly wallMs: number;
  readonly warningDays: number;
  readonly criticalDays: number;
}

/** Certificate problems for the check output, such as `shop expires in 2 days`. */
export function certificateErrors(
  findings: ReadonlyMap<TlsTarget, CertificateFinding | ProbeFinding>,
  patience: ExpiryThresholds,
): { readonly bad: string[]; readonly expiring: string[] } {
  const bad: string[] = [];
  const expiring: string[] = [];
  for (const [target, finding] of findings) {
    if (!('validToMs' in finding)) continue;
    const { name, needsTrust } = target;
    const { atMs, issuer } = finding.expiry;
    const daysLeft = (atMs - patience.wallMs) / DAY_MS;
    if (daysLeft < patience.criticalDays) bad.push(`${name} ${expiry(daysLeft, issuer)}`);
    else if (daysLeft < patience.warningDays) expiring.push(`${name} ${expiry(daysLeft, issuer)}`);
    // Expiry is already reported.
    if (needsTrust && finding.distrust !== undefined && daysLeft >= 0) {
      bad.push(`${name} is not trusted: ${finding.distrust}`);
    }
    if (finding.misnamed !== undefined) {
      bad.push(
        `${name} has a host name mismatch: its certificate is not valid for ${target.servername}`,
      );
    }
  }
  return { bad, expiring };
}

function expiry(daysLeft: number, issuer?: string): string {
  if (issuer !== undefined)
    return `depends on the issuer certificate "${issuer}", which ${expiry(daysLeft)}`;
  const days = Math.floor(Math.abs(daysLeft));
  const words = days === 1 ? '1 day' : `${days} days`;
  return daysLeft < 0 ? `expired ${words} ago` : `expires in ${words}`;
}
