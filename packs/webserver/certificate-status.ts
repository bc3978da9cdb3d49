import { X509Certificate } from 'node:crypto';
import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { isThisMachine } from '@/agent/collectors/network/service-address';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { chainExpiry } from '@/agent/collectors/probe/certificate-expiry';
import { probeTls } from '@/agent/collectors/probe/tls-probe';
import { BoundedCache } from '@/common/base/bounded-cache';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';
import type { CertificateUse } from './config/web-config';

interface Certificate {
  readonly fingerprint: string;
  readonly subject: string;
  readonly validToMs: number;
  readonly thresholdScale: number;
}

export const servedCertificate = z.object({
  fingerprint: z.string(),
  validToMs: z.number(),
  /** Set if this issuer expires before the certificate. */
  issuer: z.string().optional(),
});
export type ServedCertificate = z.output<typeof servedCertificate>;

export type CertificateStatus = {
  readonly readable: boolean;
  readonly status: string;
  readonly subject?: string;
  /** The earliest expiry, in UTC. */
  readonly valid_to?: string;
  readonly days_left?: number;
  readonly threshold_scale?: number;
};

/** Shorter lifetimes scale the thresholds, so that the default warning is at the last quarter. */
const FULL_LIFETIME_MS = 56 * DAY_MS;
const HANDSHAKE_MS = 2_000;
const parsed = new BoundedCache<string, Certificate>(1_000);

/** The first certificate of a file, which may also hold a chain and a private key. */
export function readCertificate(host: Host, path: string): Certificate | undefined {
  const [found] =
    /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.exec(host.tryText(path) ?? '') ??
    [];
  // Copied, because a substring would keep the key in memory.
  const pem = Buffer.from(found ?? '').toString();
  try {
    return parsed.get(pem) ?? parsed.put(pem, describe(new X509Certificate(pem)));
  } catch {
    return undefined;
  }
}

function describe({
  fingerprint256,
  subject,
  subjectAltName,
  issuer,
  validFrom,
  validTo,
}: X509Certificate): Certificate {
  const validToMs = Date.parse(validTo);
  const scale = Math.min(1, (validToMs - Date.parse(validFrom)) / FULL_LIFETIME_MS);
  const name = /^CN=(.*)/m.exec(subject ?? '') ?? /DNS:([^,]+)/.exec(subjectAltName ?? '');
  return {
    fingerprint: fingerprint256,
    subject: name?.[1]?.slice(0, 64) ?? 'unnamed',
    validToMs,
    // No authority renews a self-signed certificate.
    thresholdScale: subject === issuer || scale <= 0 ? 1 : Number(scale.toPrecision(2)),
  };
}

/** Asks one of the host's own listeners. `undefined` if none completes a handshake. */
export async function fetchServed(
  { host, signal }: Pick<CollectContext, 'host' | 'signal'>,
  { listeners, names }: CertificateUse,
  subject: string,
): Promise<ServedCertificate | undefined> {
  const listener = listeners.find(
    (each) =>
      isThisMachine(each.host) || host.addresses().some(({ address }) => address === each.host),
  );
  if (listener === undefined || signal.aborted) return undefined;
  const servername = [...names, subject]
    .map((name) => name.replace(/^\*?\./, 'www.'))
    .find((name) => /^[a-z0-9][\w.-]*$/i.test(name));
  const run = { nowMs: () => host.nowMs(), signal: timeLimit(signal, HANDSHAKE_MS) };
  return await probeTls({ ...listener, servername: servername ?? listener.host }, run).then(
    async ({ fingerprint, chain }) => {
      const { atMs, issuer } = await chainExpiry(chain, host.wallMs());
      return { fingerprint, validToMs: atMs, issuer };
    },
    () => undefined,
  );
}

/** The earlier expiry of the file and of the certificate that the server has loaded. */
export function certificateStatus(
  file: Certificate | undefined,
  served: ServedCertificate | undefined,
  wallMs: number,
): CertificateStatus {
  if (file === undefined)
    return {
      readable: false,
      status: 'is missing, unreadable or not in PEM format. Restore it before the next reload.',
    };
  const validToMs = Math.min(file.validToMs, served?.validToMs ?? file.validToMs);
  const leftMs = validToMs - wallMs;
  // Coarse steps, because every change of a fact is reported.
  const stepMs = Math.abs(leftMs) < 2 * DAY_MS || file.thresholdScale < 0.25 ? HOUR_MS : DAY_MS;
  const steps = Math.floor(leftMs / stepMs);
  const hours = Math.round(Math.abs(leftMs) / HOUR_MS);
  const shortSpan = hours === 0 ? 'less than an hour' : formatPlural(hours, 'hour');
  const span = hours < 24 ? shortSpan : formatPlural(Math.round(hours / 24), 'day');
  const expiry = leftMs < 0 ? `expired ${span} ago` : `expires in ${span}`;
  return {
    readable: true,
    status: `(${file.subject}) ${expiry}${causeOf(file, served)}`,
    subject: file.subject,
    valid_to: new Date(validToMs).toISOString(),
    days_left: Number(((steps * stepMs) / DAY_MS).toFixed(3)),
    threshold_scale: file.thresholdScale,
  };
}

function causeOf(file: Certificate, served: ServedCertificate | undefined): string {
  if (served === undefined || served.validToMs >= file.validToMs) return '';
  return served.issuer === undefined
    ? ': the file was renewed, but the server needs a reload'
    : `, with its issuer ${served.issuer}`;
}
