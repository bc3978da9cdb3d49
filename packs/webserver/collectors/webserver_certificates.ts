import { z } from 'zod';
import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { fact, gauge } from '@/agent/collectors/shape';
import {
  type CertificateStatus,
  certificateStatus,
  fetchServed,
  readCertificate,
  type ServedCertificate,
  servedCertificate,
} from '../certificate-status';
import { type CertificateUse, isUnresolved } from '../config/web-config';
import { configOf, detectedServers } from '../servers';

const NAME = 'webserver_certificates';
const servedByUse = z.record(z.string(), servedCertificate);
const CERTIFICATES_MAX = 200;
const UNRESOLVED =
  'is not defined in the main configuration file, so its expiry is unknown. Add a TLS monitor.';
const HANDSHAKES_MS = 10_000;

/** Sources: the configured certificate files, and a local handshake until each one is being served. */
export default defineCollector({
  name: 'webserver_certificates',
  summary: 'Expiry of the certificates in the local nginx, Apache and HAProxy configuration.',
  intervalMs: 30_000,
  timeoutMs: 20_000,
  shape: {
    count: gauge('count', 'Configured certificate files.'),
    certificates: fact<(CertificateStatus & { name: string; server: string })[]>(
      'The 200 that expire first, each with name, server, readable, status, subject, valid_to, days_left and threshold_scale.',
    ),
  },
  async collect(context) {
    const { host, memory } = context;
    const uses = [...(await certificateUses(context))].map(([key, use]) => ({
      key,
      ...use,
      file: readCertificate(host, use.path),
    }));
    if (uses.length === 0) return notEligible('no local web server with a certificate found');
    const before = memory.get(NAME, servedByUse) ?? {};
    const after: Record<string, ServedCertificate> = {};
    const signal = timeLimit(context.signal, HANDSHAKES_MS);
    const found = await mapConcurrently(4, uses, async ({ key, file, ...use }) => {
      let served = use.listeners.length > 0 ? before[key] : undefined;
      if (file !== undefined && mayDiffer(served, file.fingerprint)) {
        const fetched = await fetchServed({ host, signal }, use, file.subject);
        // Another configured certificate, such as the RSA one beside an ECDSA one, has its own item.
        const isConfigured =
          fetched !== undefined &&
          uses.some((other) => other.file?.fingerprint === fetched.fingerprint) &&
          fetched.fingerprint !== file.fingerprint;
        served = isConfigured ? file : (fetched ?? served);
      }
      if (served !== undefined) after[key] = servedCertificate.parse(served);
      return {
        name: use.path,
        server: use.server,
        ...certificateStatus(file, served, host.wallMs()),
      };
    });
    memory.set(NAME, after);
    for (const each of found)
      if (!each.readable && isUnresolved(each.name)) each.status = UNRESOLVED;
    const certificates = found
      .sort((a, b) => (a.days_left ?? 0) - (b.days_left ?? 0))
      .filter(({ name }, at) => found.findIndex((other) => other.name === name) === at);
    return {
      kind: 'data',
      data: { count: certificates.length, certificates: certificates.slice(0, CERTIFICATES_MAX) },
    };
  },
});

/** One use of each file by each server, preferably with a listener. */
async function certificateUses(
  context: CollectContext,
): Promise<Map<string, CertificateUse & { server: string }>> {
  const uses = new Map<string, CertificateUse & { server: string }>();
  for (const server of detectedServers(context)) {
    for (const use of (await configOf(server, context))?.certificates ?? []) {
      const key = `${server.pack} ${use.path}`;
      if (!uses.get(key)?.listeners.length) uses.set(key, { ...use, server: server.name });
    }
  }
  return uses;
}

/** An issuer can be replaced without a change of the certificate. */
function mayDiffer(served: ServedCertificate | undefined, fingerprint: string): boolean {
  return served?.fingerprint !== fingerprint || served.issuer !== undefined;
}
