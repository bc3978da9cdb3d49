import { clipped } from '@/common/base/text';
import type { PublicStatus } from '@/common/monitoring/public-status';
import {
  LABEL_LENGTH_MAX,
  type StatusComponent,
  type StatusPageSettings,
} from '@/common/monitoring/status-page';
import type { Sql } from '@/server/db/database';
import { createRoleStore } from '@/server/monitoring/roles/role-store';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import {
  createIncidentNoteService,
  type IncidentNoteService,
  type IncidentNoteServiceDeps,
} from './incident-note-service';
import { readPublicStatus } from './read-public-status';
import { readStatusPage, saveStatusPage } from './status-page-store';

export interface StatusPageServiceDeps extends IncidentNoteServiceDeps {
  readonly deployed: DeployedMonitors;
  /** The server's public URL. */
  readonly origin: string;
}

export interface StatusPageService {
  readonly notes: IncidentNoteService;
  readonly origin: string;
  settings(): Promise<StatusPageSettings>;
  save(settings: StatusPageSettings, by: Actor): Promise<void>;
  /** Every monitor and role, with a suggested public name. */
  candidates(): Promise<readonly StatusComponent[]>;
  /** Null while the page is disabled. */
  show(): Promise<PublicStatus | null>;
  clearCache(): void;
}

/** Visitors need no account, so they share one computed result. */
const CACHE_MS = 5_000;

export function createStatusPageService(deps: StatusPageServiceDeps): StatusPageService {
  const { database, clock, audit, deployed, origin } = deps;
  let cached:
    | { readonly untilMs: number; readonly status: Promise<PublicStatus | null> }
    | undefined;

  function clearCache(): void {
    cached = undefined;
  }

  return {
    notes: createIncidentNoteService(deps, clearCache),
    origin,
    clearCache,
    settings: () => readStatusPage(database),

    async save(settings, by) {
      await database.transaction((sql) => changeStatusPage(sql, audit, settings, by));
      clearCache();
    },

    async candidates() {
      const monitors = await deployed.list();
      const roles = await createRoleStore(database).list(clock.wallMs(), true);
      return [
        ...monitors.map(
          ({ name, definition }): StatusComponent => ({
            kind: 'monitor',
            id: name,
            label: clipped(definition?.title || name, LABEL_LENGTH_MAX),
          }),
        ),
        ...roles.map(
          ({ id, summary }): StatusComponent => ({
            kind: 'role',
            id,
            // The service that a pack declares has the ID `PACK.service`, and its check's summary.
            label: clipped(/^(.+)\.service$/.exec(id)?.[1] ?? (summary || id), LABEL_LENGTH_MAX),
          }),
        ),
      ];
    },

    show() {
      if (cached === undefined || cached.untilMs < clock.nowMs()) {
        cached = {
          untilMs: clock.nowMs() + CACHE_MS,
          status: readPublicStatus(database, clock.wallMs()),
        };
      }
      return cached.status;
    },
  };
}

/** Saves the settings with their audit entry, in the caller's transaction. */
export async function changeStatusPage(
  sql: Sql,
  audit: AuditService,
  after: StatusPageSettings,
  by: Actor,
): Promise<void> {
  const before = await readStatusPage(sql);
  await saveStatusPage(sql, after);
  await audit.record(sql, { by, action: 'status-page.save', target: 'status-page', before, after });
}
