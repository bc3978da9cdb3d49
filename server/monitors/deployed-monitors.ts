import { AppError, messageOf } from '@/common/base/errors';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import { monitorNameOf, monitorPath } from '@/common/monitoring/monitor-path';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { findRevision, findTexts } from '@/server/packs/revision-store';
import { revisionFor } from '@/server/packs/rollouts/rollout-store';
import { isMarkedNew } from './monitor-identity';
import { findMonitors } from './monitor-store';

export interface DeployedMonitor {
  readonly name: string;
  /** Changes with the file. */
  readonly sha256: string;
  /** Null if the monitor cannot run; `error` says why. */
  readonly definition: MonitorDefinition | null;
  readonly error: string;
  /** It does not continue a removed monitor with the same title and target. */
  readonly isNew?: boolean;
}

/** The monitors of the global revision. During a rollout, that is the previous revision. */
export class DeployedMonitors {
  readonly #sql: Sql;
  #revision = 0;
  #monitors: Promise<readonly DeployedMonitor[]> = Promise.resolve([]);
  /** By path and hash, so that a revision parses only its changed files. */
  #parsed = new Map<string, DeployedMonitor>();

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  async list(): Promise<readonly DeployedMonitor[]> {
    const { revision } = await revisionFor(this.#sql, GLOBAL_SCOPE, '');
    if (revision === this.#revision) return this.#monitors;
    this.#revision = revision;
    this.#monitors = this.#load(revision).catch((error: unknown) => {
      this.#revision = -1;
      throw error;
    });
    return this.#monitors;
  }

  /** Adds the oldest recorded definition to each monitor that has been edited. */
  async listWithOriginals(): Promise<
    (DeployedMonitor & { original?: MonitorDefinition | null })[]
  > {
    const [monitors, stored] = await Promise.all([this.list(), findMonitors(this.#sql)]);
    const oldest = ({ name, sha256 }: DeployedMonitor): string =>
      stored.get(name)?.versions[0] ?? sha256;
    const edited = monitors.filter((monitor) => oldest(monitor) !== monitor.sha256);
    const texts = await findTexts(this.#sql, edited.map(oldest));
    return monitors.map((monitor) => {
      const text = texts.get(oldest(monitor));
      if (text === undefined) return monitor;
      return { ...monitor, original: parse(monitorPath(monitor.name), '', text).definition };
    });
  }

  /** @throws {AppError} NOT_FOUND */
  async find(name: string): Promise<DeployedMonitor> {
    const monitor = (await this.list()).find((one) => one.name === name);
    if (monitor === undefined) throw new AppError('NOT_FOUND', `Monitor ${name} not found.`);
    return monitor;
  }

  async #load(revision: number): Promise<readonly DeployedMonitor[]> {
    const stored = await findRevision(this.#sql, GLOBAL_SCOPE, revision);
    const files = (stored?.files ?? []).filter(({ path }) => monitorNameOf(path) !== undefined);
    const known = this.#parsed;
    const texts = await findTexts(
      this.#sql,
      files.filter(({ path, sha256 }) => !known.has(path + sha256)).map(({ sha256 }) => sha256),
    );
    this.#parsed = new Map(
      files.map(({ path, sha256 }) => [
        path + sha256,
        known.get(path + sha256) ?? parse(path, sha256, texts.get(sha256) ?? ''),
      ]),
    );
    return [...this.#parsed.values()];
  }
}

function parse(path: string, sha256: string, text: string): DeployedMonitor {
  const file = { name: monitorNameOf(path) ?? '', sha256, isNew: isMarkedNew(text) };
  try {
    return { ...file, definition: parseMonitorFile(path, text), error: '' };
  } catch (error) {
    return { ...file, definition: null, error: messageOf(error) };
  }
}

/**
 * Adds the default of a migrated heartbeat. That is stored beside the monitor's URL and not in its
 * file, so that it outlasts a rollback or another push of the same file.
 */
export function effectiveDefinition(
  definition: MonitorDefinition | null,
  stored: { readonly predatesOutputGuess: boolean } | undefined,
): MonitorDefinition | null {
  if (definition?.type !== 'heartbeat' || !stored?.predatesOutputGuess) return definition;
  return { ...definition, read_output: definition.read_output ?? 'signals' };
}
