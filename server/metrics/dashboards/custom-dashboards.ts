import { createHash } from 'node:crypto';
import { AppError } from '@/common/base/errors';
import {
  DASHBOARD_TEXT_MAX,
  type ShownDashboard,
  type TargetPanel,
} from '@/common/metrics/dashboard-view';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { type DashboardFile, DashboardFiles, readOrError } from './dashboard-files';
import {
  deleteDashboard,
  findDashboard,
  listDashboards,
  lockDashboards,
  type StoredDashboard,
  saveDashboard,
} from './dashboard-store';
import { newDashboardText, readDashboardText, withPanel } from './dashboard-text';

export interface CustomDashboardsDeps {
  readonly database: Database;
  readonly audit: AuditService;
  /** The server's data directory. */
  readonly directory: string;
}

/**
 * User-created dashboards. They are saved in the database, which all servers share, and also read
 * from this server's folder. Every change is audited with its content.
 */
export class CustomDashboards {
  readonly #database: Database;
  readonly #files: DashboardFiles;
  readonly #audit: AuditService;

  constructor({ database, audit, directory }: CustomDashboardsDeps) {
    this.#database = database;
    this.#files = new DashboardFiles(directory);
    this.#audit = audit;
  }

  /** Sorted by name, with an error for each invalid file. */
  async list(): Promise<{
    readonly dashboards: readonly ShownDashboard[];
    readonly faults: readonly string[];
  }> {
    const stored = new Map((await listDashboards(this.#database)).map((one) => [one.name, one]));
    const names = [...new Set([...stored.keys(), ...this.#files.names()])].sort();
    const read = names.flatMap(
      (name) => latestOf(stored.get(name), this.#files.read(name))?.dashboard ?? [],
    );
    return {
      dashboards: read.filter((one) => typeof one !== 'string'),
      faults: [...read.filter((one) => typeof one === 'string'), ...this.#files.ignored()],
    };
  }

  /** An invalid dashboard has no panels, but includes its text for editing. */
  async find(name: string): Promise<(ShownDashboard & { readonly text: string }) | undefined> {
    const found = latestOf(await findDashboard(this.#database, name), this.#files.read(name));
    if (found === undefined) return undefined;
    const { dashboard, text } = found;
    const broken = { id: name, pack: null, title: name, group: '', panels: [] };
    return { ...(typeof dashboard === 'string' ? broken : dashboard), text };
  }

  /** @throws {AppError} INVALID with the line of the error */
  save(name: string, text: string, by: Actor): Promise<void> {
    return this.#edit(name, by, () => text);
  }

  /** Appends a panel, creating the dashboard with this title if needed. */
  addPanel(name: string, panel: TargetPanel, by: Actor, title = name): Promise<void> {
    return this.#edit(name, by, (text) =>
      text === undefined ? newDashboardText(title, panel) : withPanel(text, panel),
    );
  }

  /** @throws {AppError} NOT_FOUND */
  remove(name: string, by: Actor): Promise<void> {
    return this.#database.transaction(async (sql) => {
      await lockDashboards(sql);
      const text = latestOf(await findDashboard(sql, name), this.#files.read(name))?.text;
      if (text === undefined) throw new AppError('NOT_FOUND', `Dashboard ${name} not found.`);
      await deleteDashboard(sql, name);
      await this.#audit.record(sql, {
        by,
        action: 'dashboard.remove',
        target: `dashboard:${name}`,
        targetName: name,
        before: { text },
      });
      this.#files.remove(name);
    });
  }

  #edit(name: string, by: Actor, edit: (text: string | undefined) => string): Promise<void> {
    return this.#database.transaction(async (sql) => {
      await lockDashboards(sql);
      const file = this.#files.read(name);
      const before = latestOf(await findDashboard(sql, name), file);
      const text = edit(before?.text);
      if (text.length > DASHBOARD_TEXT_MAX) {
        throw new AppError(
          'INVALID',
          `Dashboard ${name} would exceed ${DASHBOARD_TEXT_MAX} characters. Use another dashboard.`,
        );
      }
      readDashboardText(name, text);
      await saveDashboard(sql, {
        name,
        text,
        replacedFile: file === undefined ? null : hashOf(file),
      });
      await this.#audit.record(sql, {
        by,
        action: 'dashboard.save',
        target: `dashboard:${name}`,
        targetName: name,
        before: before && { text: before.text },
        after: { text },
      });
    });
  }
}

/** A file wins if it changed after the last save. Its content decides, because copies lose times. */
function latestOf(
  stored: StoredDashboard | undefined,
  file: DashboardFile | undefined,
): DashboardFile | undefined {
  if (stored === undefined || (file !== undefined && hashOf(file) !== stored.replacedFile))
    return file;
  const { name, text } = stored;
  return { text, dashboard: readOrError(name, text, name) };
}

function hashOf({ text }: DashboardFile): string {
  return createHash('sha256').update(text).digest('hex');
}
