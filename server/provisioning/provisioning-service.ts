import type { ChannelServiceDeps } from '@/server/alerting/channels/channel-service';
import { lockRoutes } from '@/server/alerting/route-store';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import type { Actor } from '@/server/platform/actor';
import { rehearsable } from '@/server/platform/rehearsable';
import { readStatusPage } from '@/server/status-page/status-page-store';
import type { ApplyContext } from './apply-context';
import { ChangeList, type ConfigChange } from './change-list';
import { applyChannels, exportChannels, pruneChannels } from './channel-config';
import { type ConfigSource, configText, readConfigFile } from './config-file';
import { applyRoutes, exportRoutes, routingWarnings } from './route-config';
import { applySilences, exportSilences } from './silence-config';
import { applyStatusPage, exportStatusPage } from './status-page-config';

interface ApplyRequest {
  readonly files: readonly ConfigSource[];
  readonly dryRun: boolean;
  readonly prune: boolean;
}

export interface ApplyResult {
  readonly dryRun: boolean;
  readonly changes: readonly ConfigChange[];
  readonly warnings: readonly string[];
}

export interface ProvisioningService {
  export(): Promise<{ readonly text: string }>;
  /** @throws {AppError} INVALID with the file and line; nothing is changed then */
  apply(request: ApplyRequest, by: Actor): Promise<ApplyResult>;
}

/**
 * Applies files through the ordinary services, all in one transaction. A dry run does the same and
 * rolls back, so it finds the same errors.
 */
export function createProvisioningService(deps: ChannelServiceDeps): ProvisioningService {
  const { database, seal, clock } = deps;
  return {
    export: () =>
      database.transaction(async (sql) => {
        await lockRoutes(sql);
        const fleet = new FleetNames(sql);
        const text = configText({
          channels: await exportChannels(sql, seal),
          routes: await exportRoutes(sql, fleet, clock.wallMs()),
          silences: await exportSilences(sql, fleet, clock.wallMs()),
          status_page: exportStatusPage(await readStatusPage(sql)),
        });
        return { text };
      }),

    async apply({ files: sources, dryRun, prune }, by) {
      const files = sources.map(readConfigFile);
      const changes = new ChangeList(prune);
      await rehearsable(deps, { isDryRun: dryRun }, (within) =>
        applySections({
          ...deps,
          ...within,
          fleet: new FleetNames(within.database),
          files,
          changes,
          by,
        }),
      );
      return { dryRun, changes: changes.changes, warnings: changes.warnings };
    },
  };
}

async function applySections(context: ApplyContext): Promise<void> {
  await lockRoutes(context.database);
  await applyChannels(context);
  await applyRoutes(context);
  await pruneChannels(context);
  await applySilences(context);
  await applyStatusPage(context);
  context.changes.warnings.push(
    ...(await routingWarnings(context.database, context.clock.wallMs())),
  );
}
