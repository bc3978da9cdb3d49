import { messageOf } from '@/common/base/errors';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import { MONITORS_MAX, monitorNameOf } from '@/common/monitoring/monitor-path';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { findRevision, findTexts } from '@/server/packs/revision-store';
import { revisionFor } from '@/server/packs/rollouts/rollout-store';

export interface DeployedMonitor {
  readonly name: string;
  /** Changes with the file. */
  readonly sha256: string;
  /** Null if the monitor cannot run; `error` says why. */
  readonly definition: MonitorDefinition | null;
  readonly error: string;
}

/** The monitors of the global revision. During a rollout, that is the previous revision. */
export class DeployedMonitors {
  readonly #sql: Sql;
  #revision = 0;
  #monitors: readonly DeployedMonitor[] = [];

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  async list(): Promise<readonly DeployedMonitor[]> {
    const { revision } = await revisionFor(this.#sql, GLOBAL_SCOPE, '');
    if (revision === this.#revision) return this.#monitors;
    const stored = await findRevision(this.#sql, GLOBAL_SCOPE, revision);
    const files = (stored?.files ?? []).filter(({ path }) => monitorNameOf(path) !== undefined);
    const texts = await findTexts(
      this.#sql,
      files.map(({ sha256 }) => sha256),
    );
    this.#monitors = files.map(({ path, sha256 }, index) => {
      const file = { name: monitorNameOf(path) ?? '', sha256 };
      try {
        if (index >= MONITORS_MAX)
          throw new Error(`not run: the limit is ${MONITORS_MAX} monitors`);
        return { ...file, definition: parseMonitorFile(path, texts.get(sha256) ?? ''), error: '' };
      } catch (error) {
        return { ...file, definition: null, error: messageOf(error) };
      }
    });
    this.#revision = revision;
    return this.#monitors;
  }
}
