import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { monitorText } from '@/common/monitoring/monitor-file';
import {
  MONITOR_PACK,
  MONITORS_MAX,
  monitorNameOf,
  monitorPath,
} from '@/common/monitoring/monitor-path';
import type { MonitorResult, MonitorRow } from '@/common/monitoring/monitor-view';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, type SavedRevision } from '@/common/packs/pack-revision';
import type { Database } from '@/server/db/database';
import { manifestChange, type WriteForm } from '@/server/packs/form-writer';
import type { Actor } from '@/server/platform/actor';
import { createRateLimit } from '@/server/platform/rate-limit';
import type { DeployedMonitors } from './deployed-monitors';
import { DAY_MS, readMonitorHistory } from './monitor-history';
import { saveHeartbeat } from './monitor-store';
import type { Prober } from './prober';

export interface MonitorServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly origin: string;
  readonly deployed: DeployedMonitors;
  readonly prober: Pick<Prober, 'run'>;
  readonly writeForm: WriteForm;
  /** Evaluates the monitors now. */
  readonly wake: () => Promise<void>;
}

interface MonitorEdit {
  readonly name: string;
  readonly definition: MonitorDefinition;
  readonly replace: boolean;
}

export interface MonitorService {
  list(by: Actor): Promise<MonitorRow[]>;
  save(edit: MonitorEdit, by: Actor): Promise<SavedRevision>;
  remove(name: string, by: Actor): Promise<SavedRevision>;
  test(definition: MonitorDefinition, by: Actor): Promise<MonitorResult>;
  /** @returns whether the token is known */
  receiveHeartbeat(token: string, isFailure: boolean): Promise<boolean>;
}

export function createMonitorService(deps: MonitorServiceDeps): MonitorService {
  const { database, clock, origin, deployed, prober, writeForm, wake } = deps;
  const tests = createRateLimit(clock, { turns: 30, windowMs: 60_000 });
  const target = { scope: GLOBAL_SCOPE, isForAgents: false };
  return {
    async list({ user }) {
      const monitors = await deployed.list();
      const nowMs = clock.wallMs();
      const histories = await readMonitorHistory(
        database,
        monitors.map(({ name }) => name),
        nowMs,
      );
      return monitors.map(({ name, definition }) => {
        const { status = null, spans = [], availability = [], token } = histories.get(name) ?? {};
        const showsUrl =
          definition?.type === 'heartbeat' && user.role !== 'viewer' && token !== undefined;
        return {
          name,
          title: definition?.title || name,
          definition,
          status,
          spans: spansSince(spans, nowMs - DAY_MS),
          availability,
          heartbeatUrl: showsUrl ? `${origin}/api/heartbeat/${token}` : null,
        };
      });
    },

    async save(edit, by) {
      const changes = (files: PackTexts) => {
        requireRoom(files, edit);
        const file = { path: monitorPath(edit.name), text: monitorText(edit.definition) };
        return [...manifestChange(files, MONITOR_PACK, 'Monitors and heartbeats.'), file];
      };
      const saved = await writeForm(
        { ...target, reason: `Save monitor ${edit.name}`, changes },
        by,
      );
      await wake();
      return saved;
    },

    async remove(name, by) {
      const changes = (files: PackTexts) => {
        if (!files.has(monitorPath(name)))
          throw new AppError('NOT_FOUND', `Monitor ${name} not found.`);
        return [{ path: monitorPath(name), text: null }];
      };
      const saved = await writeForm({ ...target, reason: `Remove monitor ${name}`, changes }, by);
      await wake();
      return saved;
    },

    async test(definition, { user }) {
      if (definition.type === 'heartbeat') {
        throw new AppError('INVALID', 'To test a heartbeat monitor, request its URL.');
      }
      tests.take(user.id);
      return prober.run(definition);
    },

    async receiveHeartbeat(token, isFailure) {
      const wasFailure = await saveHeartbeat(database, token, {
        atMs: Math.round(clock.wallMs()),
        isFailure,
      });
      if (wasFailure === undefined) return false;
      // Records the change before the job can send its next report.
      if (wasFailure !== isFailure) await wake();
      return true;
    },
  };
}

function requireRoom(files: PackTexts, { name, replace }: MonitorEdit): void {
  const names = [...files.keys()].flatMap((path) => monitorNameOf(path) ?? []);
  if (names.includes(name)) {
    if (replace) return;
    throw new AppError('CONFLICT', `Monitor ${name} already exists. Choose another name.`);
  }
  if (names.length >= MONITORS_MAX) {
    throw new AppError(
      'INVALID',
      `The limit is ${MONITORS_MAX} monitors. Use the http, tcp and dns packs for more targets.`,
    );
  }
}

function spansSince(spans: readonly CheckSpan[], sinceMs: number): readonly CheckSpan[] {
  return spans.slice(
    Math.max(
      0,
      spans.findLastIndex(({ fromMs }) => fromMs <= sinceMs),
    ),
  );
}
