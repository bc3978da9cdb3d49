import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { type Finding, findingOf } from '@/agent/collectors/findings';
import { chainExpiry } from '@/agent/collectors/probe/certificate-expiry';
import { partitionTargets } from '@/agent/collectors/probe/partition-targets';
import {
  downTargets,
  PROBES_TIMEOUT_MS,
  type ProbeFinding,
  runProbes,
} from '@/agent/collectors/probe/run-probes';
import { AVAILABILITY, availabilityOf } from '@/agent/collectors/probe/target-findings';
import { probeTls } from '@/agent/collectors/probe/tls-probe';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { DAY_MS } from '@/common/base/duration';
import { type CertificateFinding, certificateErrors } from '../certificate-errors';
import { readTlsTargets } from '../tls-targets';

/** Performs only the TLS handshake. */
export default defineCollector({
  name: 'tls',
  summary: 'TLS certificates presented by the targets.',
  intervalMs: 300_000,
  timeoutMs: PROBES_TIMEOUT_MS,
  fix: 'Fix the tls.targets parameter. For its format, run: opsbro packs show tls',
  shape: {
    targets: each(
      'target',
      group({
        up: gauge(
          'count',
          'Set to 1 if the handshake succeeded, regardless of certificate validity.',
        ),
        problem: optional(fact('Reason the target is down.')),
        handshake_ms: optional(gauge('ms', 'Time for DNS lookup, connect and handshake.')),
        days_left: optional(
          gauge('count', 'Days until the certificate or an issuer expires. Negative if expired.'),
        ),
        trusted: optional(gauge('count', 'Set to 1 if the certificate is signed by a trusted CA.')),
        name_matches: optional(
          gauge('count', 'Set to 1 if the certificate matches the host name.'),
        ),
        protocol: optional(fact('Negotiated TLS version.')),
        subject: optional(fact('Certificate subject.')),
        issuer: optional(fact('Certificate issuer.')),
        valid_to: optional(fact('Earliest expiry in the chain, in UTC.')),
        fingerprint: optional(fact('SHA-256 fingerprint.')),
      }),
    ),
    availability: AVAILABILITY,
    certificates: fact<Finding[]>('The certificate of each target: name, state and text.'),
    down: fact<string[]>('Targets whose handshake failed, with reasons.'),
    bad: fact<string[]>('Certificates that are invalid or expire within critical_days.'),
    expiring: fact<string[]>('Certificates that expire within warning_days.'),
  },
  async collect(context) {
    const { host, parameters } = context;
    const { targets, invalid } = partitionTargets(parameters.texts('targets'), (line) =>
      readTlsTargets([line], host),
    );
    if (targets.length + invalid.length === 0)
      return notEligible('parameter tls.targets is not set');
    const findings = await runProbes(
      targets,
      context,
      async (target, run): Promise<CertificateFinding> => {
        const finding = await probeTls(target, run);
        return { ...finding, expiry: await chainExpiry(finding.chain, host.wallMs(), target.ca) };
      },
    );
    const wallMs = host.wallMs();
    const entries = [...findings].map(
      ([{ name }, finding]) => [name, metricsOf(finding, wallMs)] as const,
    );
    const thresholds = {
      wallMs,
      warningDays: parameters.number('warning_days'),
      criticalDays: parameters.number('critical_days'),
    };
    const certificates = [...findings].map(([target, finding]): Finding => {
      if (finding.up === 0) return { name: target.name, state: 'skipped', text: '' };
      const { bad, expiring } = certificateErrors(new Map([[target, finding]]), thresholds);
      const healthy = `valid for at least ${thresholds.warningDays} days`;
      return findingOf(target.name, healthy, { failures: bad, warnings: expiring });
    });
    return {
      kind: 'data',
      data: {
        targets: Object.fromEntries(entries),
        availability: availabilityOf(findings, invalid),
        down: [...invalid, ...downTargets(findings)],
        ...certificateErrors(findings, thresholds),
        certificates,
      },
    };
  },
});

function metricsOf(finding: ProbeFinding | CertificateFinding, wallMs: number) {
  const { up, problem } = finding;
  if (!('validToMs' in finding)) return { up, problem };
  const { protocol, subject, issuer, fingerprint, expiry } = finding;
  return {
    up,
    problem,
    protocol,
    subject,
    issuer,
    fingerprint,
    handshake_ms: finding.handshakeMs,
    days_left: (expiry.atMs - wallMs) / DAY_MS,
    trusted: finding.distrust === undefined ? 1 : 0,
    name_matches: finding.misnamed === undefined ? 1 : 0,
    valid_to: new Date(expiry.atMs).toISOString(),
  };
}
