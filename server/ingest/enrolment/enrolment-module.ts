import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { TlsView } from '@/common/fleet/enrolment';
import { openServerIdentity } from '@/server/access/identity/server-identity';
import type { Database } from '@/server/db/database';
import type { AuthoriseNodeChanges } from '@/server/fleet/nodes/node-change';
import { ZoneKeys } from '@/server/fleet/zones/zone-keys';
import { openZoneSecret } from '@/server/fleet/zones/zone-secret';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { createNodeAdmitter } from './admit-node';
import { createEnrolmentService } from './enrolment-service';
import { createNodeAdmissionService } from './node-admission-service';
import { createRejectionLog } from './rejection-log';

export interface EnrolmentModuleDeps {
  readonly database: Database;
  readonly authoriseNodeChanges: AuthoriseNodeChanges;
  readonly audit: AuditService;
  readonly entries: TimelineStore;
  readonly samples: Pick<SampleStore, 'forget'>;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  /** The server's data directory. */
  readonly directory: string;
  readonly origin: string;
  readonly tls?: (() => TlsView) | undefined;
}

export type EnrolmentModule = Awaited<ReturnType<typeof openEnrolmentModule>>;

const NO_TLS: TlsView = { mode: 'off', spkiPin: '', notAfterMs: null };

/** Establishes mutual trust between hosts and this server. */
export async function openEnrolmentModule(deps: EnrolmentModuleDeps) {
  const identity = await openServerIdentity(deps);
  const { tls = () => NO_TLS } = deps;
  const refusals = createRejectionLog(deps);
  const zoneKeys = new ZoneKeys(openZoneSecret(deps.directory));
  const admission = createNodeAdmissionService({ ...deps, zoneKeys });
  return {
    identity,
    admitter: createNodeAdmitter({ ...deps, refusals }),
    retireNode: admission.retire,
    services: {
      enrolment: createEnrolmentService({ ...deps, identity, tls }),
      admission,
    },
  };
}
