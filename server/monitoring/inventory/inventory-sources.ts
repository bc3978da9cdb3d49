import { z } from 'zod';
import type { InventoryKind, InventoryRow } from '@/common/fleet/inventory';
import { certificateExpiry } from '@/common/monitoring/certificate-expiry';

export type InventoryItem = Omit<InventoryRow, 'nodeIds'> & {
  /** A certificate without a known expiry that may have expired or may expire soon. */
  readonly isFailing?: boolean;
};

/** What one collector reported. */
export interface NodeItems {
  readonly items: readonly InventoryItem[];
  readonly isTruncated: boolean;
  /** The package manager, if it is known. */
  readonly manager?: string | undefined;
}

/** Agents of version 0.1.0 cut packages and updates at these sizes without reporting it. */
const PACKAGES_LENGTH_NEAR_LIMIT = 47_800;
const UPDATES_MAX = 50;
const PORTS_MAX = 256;

const packages = z
  .object({
    installed: z.array(z.string()),
    truncated: z.boolean().optional(),
    manager: z.string().optional(),
  })
  .transform(({ installed, truncated, manager }) => ({
    manager: manager ?? onlyManagerIn(installed),
    items: installed.map((line) => {
      const [name = '', detail = ''] = line.split(' ');
      return { name, detail, note: '' };
    }),
    isTruncated:
      truncated ??
      installed.reduce((length, line) => length + line.length + 3, 0) > PACKAGES_LENGTH_NEAR_LIMIT,
  }));

const update = z.object({
  name: z.string(),
  installed: z.string().nullish(),
  candidate: z.string().nullish(),
  security: z.boolean().nullish(),
});

const updates = z
  .object({ updates: z.array(update), truncated: z.boolean().optional() })
  .transform((facts) => ({
    items: facts.updates.map(({ name, installed, candidate, security }) => ({
      name,
      detail: [installed, candidate].filter(Boolean).join(' → '),
      note: security ? 'security' : '',
    })),
    isTruncated: facts.truncated ?? facts.updates.length >= UPDATES_MAX,
  }));

const sockets = z.array(
  z.object({ address: z.string(), port: z.number(), process: z.string().nullable() }),
);

const ports = z
  .object({ details: z.object({ tcp: sockets, udp: sockets }) })
  .transform(({ details }) => ({
    items: Object.entries(details).flatMap(([protocol, list]) =>
      list.map(({ address, port, process }) => ({
        name: `${port}/${protocol}`,
        detail: process ?? '',
        note: address,
      })),
    ),
    isTruncated: Math.max(details.tcp.length, details.udp.length) >= PORTS_MAX,
  }));

/** By the name of their own package. */
const MANAGERS = { dpkg: 'dpkg', rpm: 'rpm', 'apk-tools': 'apk', pacman: 'pacman' };

/** Agents before 0.5.0 do not name their package manager, but its database lists its package. */
function onlyManagerIn(installed: readonly string[]): string | undefined {
  const found = Object.entries(MANAGERS).filter(([name]) =>
    installed.some((line) => line.startsWith(`${name} `)),
  );
  return found.length === 1 ? found[0]?.[1] : undefined;
}

const text = z.string().nullish();

const tlsTargets = z
  .object({
    targets: z.record(z.string(), z.object({ subject: text, valid_to: text, problem: text })),
  })
  .transform(({ targets }) => ({
    items: Object.entries(targets).map(([target, { subject, valid_to, problem }]) => ({
      name: subject || target,
      note: `TLS check of ${target}`,
      ...certificateExpiry(Date.parse(valid_to ?? ''), problem ?? ''),
      isFailing: !valid_to,
    })),
    isTruncated: false,
  }));

const WEB_CERTIFICATES_MAX = 200;
const SOON_DAYS = 30;

const webCertificate = z.object({
  name: z.string(),
  server: z.string(),
  status: z.string(),
  readable: z.boolean(),
  subject: text,
  /** Agents before 0.5.0 report only the status and the days left. */
  valid_to: text,
  days_left: z.number().nullish(),
});

const webCertificates = z
  .object({ certificates: z.array(webCertificate) })
  .transform(({ certificates }) => ({
    items: certificates.map(({ name, server, status, readable, subject, valid_to, days_left }) => ({
      name: subject || name,
      note: `${server}: ${name}`,
      ...certificateExpiry(Date.parse(valid_to ?? ''), `The file ${status}`),
      isFailing: !readable || (!valid_to && (days_left ?? 0) < SOON_DAYS),
    })),
    isTruncated: certificates.length >= WEB_CERTIFICATES_MAX,
  }));

type Source = readonly [collector: string, schema: z.ZodType<NodeItems>];

export const INVENTORY_SOURCES: Readonly<Record<InventoryKind, readonly Source[]>> = {
  packages: [['packages', packages]],
  updates: [['package_updates', updates]],
  ports: [['openports', ports]],
  certificates: [
    ['tls', tlsTargets],
    ['webserver_certificates', webCertificates],
  ],
};
