import {
  type ChainExpiry,
  chainExpiry,
  type PeerChain,
} from '@/agent/collectors/probe/certificate-expiry';
import { type HttpProbe, probeHttp } from '@/agent/collectors/probe/http-probe';
import type { ProbeRun } from '@/agent/collectors/probe/run-probes';
import { probeTls, type TlsProbe } from '@/agent/collectors/probe/tls-probe';
import { DAY_MS } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';
import type { ProbeResult } from '@/common/monitoring/probe';

interface CertificateRules {
  readonly verify: boolean;
  readonly certificate_days: number;
  readonly wallMs: number;
}

/** Evaluates the response, and the earliest expiry among the certificates of all redirects. */
export async function checkHttp(
  probe: HttpProbe,
  rules: CertificateRules,
  run: ProbeRun,
): Promise<ProbeResult> {
  const chains: [string, PeerChain][] = [];
  const onChain = (...hop: [string, PeerChain]): void => void chains.push(hop);
  const {
    problem,
    status,
    totalMs = null,
  } = await probeHttp(rules.certificate_days > 0 ? { ...probe, onChain } : probe, run);
  if (problem !== undefined) return down(problem);
  const result = { state: 'ok', output: `HTTP ${status}`, latencyMs: totalMs } as const;
  const expiries = await Promise.all(
    chains.map(async ([site, chain]) => ({
      site,
      ...(await chainExpiry(chain, rules.wallMs, probe.ca)),
    })),
  );
  const [first] = expiries.sort((a, b) => a.atMs - b.atMs);
  if (first === undefined) return result;
  return withExpiry(
    result,
    first,
    rules,
    first.site === new URL(probe.url).host ? '' : ` of ${first.site}`,
  );
}

export async function checkTls(
  probe: TlsProbe,
  rules: CertificateRules,
  run: ProbeRun,
): Promise<ProbeResult> {
  const { distrust, misnamed, chain, protocol, handshakeMs } = await probeTls(probe, run);
  const expiry = await chainExpiry(chain, rules.wallMs, probe.ca);
  const result = withExpiry(
    { state: 'ok', output: protocol, latencyMs: handshakeMs },
    expiry,
    rules,
  );
  if (!rules.verify || result.state === 'critical') return result;
  const rejected = (output: string): ProbeResult => ({ ...result, ...down(output) });
  if (distrust !== undefined) return rejected(`the certificate is not trusted: ${distrust}`);
  return misnamed === undefined
    ? result
    : rejected(`the certificate is not valid for ${probe.servername}`);
}

function withExpiry(
  result: ProbeResult,
  { atMs, issuer }: ChainExpiry,
  rules: CertificateRules,
  owner = '',
): ProbeResult {
  const certificate = `${issuer === undefined ? 'certificate' : `issuer certificate "${issuer}"`}${owner}`;
  const daysLeft = (atMs - rules.wallMs) / DAY_MS;
  if (daysLeft < 0)
    return { ...down(`the ${certificate} has expired`), certificateExpiresMs: atMs };
  return {
    ...result,
    certificateExpiresMs: atMs,
    state: daysLeft < rules.certificate_days ? 'warning' : 'ok',
    output: `${result.output}, ${certificate} expires in ${formatPlural(Math.floor(daysLeft), 'day')}`,
  };
}

export function down(output: string): ProbeResult {
  return { state: 'critical', output, latencyMs: null };
}
