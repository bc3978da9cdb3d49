import { AppError } from '@/common/base/errors';
import { encodingWarnings } from '@/common/monitoring/body-secrets';
import { monitorWarnings } from '@/common/monitoring/monitor';
import type { MonitorTest } from '@/common/monitoring/monitor-input';
import type { MonitorResult, MonitorWarnings } from '@/common/monitoring/monitor-view';
import type { Actor } from '@/server/platform/actor';
import { createRateLimit } from '@/server/platform/rate-limit';
import { effectiveDefinition } from './deployed-monitors';
import type { OutputSettings } from './heartbeat-signal';
import { findImported } from './imported-token';
import { createMonitorEditor, type MonitorEditor, type MonitorEditorDeps } from './monitor-editor';
import { createMonitorReader, type MonitorReader, type MonitorReaderDeps } from './monitor-reader';
import { findMonitors, findTokenOwner, saveHeartbeat, saveStart } from './monitor-store';
import type { Prober } from './prober';

export interface MonitorServiceDeps extends MonitorReaderDeps, MonitorEditorDeps {
  readonly prober: Pick<Prober, 'run'>;
}

export interface MonitorService extends MonitorReader, MonitorEditor {
  test(test: MonitorTest, by: Actor): Promise<MonitorResult & MonitorWarnings>;
  /** The monitor that has this token in Uptime Kuma or Healthchecks. */
  findImported(token: string): Promise<{ readonly token: string } | 'ambiguous' | undefined>;
  /** How the monitor with this token reads a job's output. Empty for an unknown token. */
  outputSettings(token: string): Promise<OutputSettings>;
  /** @returns whether the token is known */
  receiveHeartbeat(token: string, isFailure: boolean, message?: string): Promise<boolean>;
  /** Receives a signal that is not an outcome. @returns whether the token is known */
  receiveProgress(token: string, kind: 'start' | 'log'): Promise<boolean>;
}

export function createMonitorService(deps: MonitorServiceDeps): MonitorService {
  const { database, clock, prober, monitorSecrets, wake } = deps;
  const tests = createRateLimit(clock, { turns: 30, windowMs: 60_000 });
  return {
    ...createMonitorReader(deps),
    ...createMonitorEditor(deps),

    async test({ definition, name = '', secrets }, { user }) {
      if (definition.type === 'heartbeat') {
        throw new AppError('INVALID', 'To test a heartbeat monitor, request its URL.');
      }
      tests.take(user.id);
      const probed = await monitorSecrets.withEncoding(name, definition);
      const values = await monitorSecrets.resolve({ name, definition }, secrets);
      const warnings = [
        ...monitorWarnings(probed),
        ...(probed.type === 'http' ? encodingWarnings(probed, values) : []),
      ];
      return {
        ...(await prober.run(probed, values, name)),
        ...(warnings.length > 0 && { warnings }),
      };
    },

    async findImported(token) {
      const found = findImported(await deps.deployed.list(), token);
      if (typeof found !== 'object') return found;
      return (await findMonitors(database, [found.name])).get(found.name);
    },

    async outputSettings(token) {
      const owner = await findTokenOwner(database, token);
      const file = owner && (await deps.deployed.list()).find(({ name }) => name === owner.name);
      const definition = effectiveDefinition(file?.definition ?? null, owner);
      return definition?.type === 'heartbeat' ? definition : {};
    },

    async receiveHeartbeat(token, isFailure, message = '') {
      const wasFailure = await saveHeartbeat(database, token, {
        atMs: Math.round(clock.wallMs()),
        isFailure,
        message,
      });
      if (wasFailure === undefined) return false;
      // Records the change before the job can send its next report.
      if (wasFailure !== isFailure) await wake();
      return true;
    },

    receiveProgress: (token, kind) =>
      saveStart(database, token, kind === 'start' ? Math.round(clock.wallMs()) : null),
  };
}
