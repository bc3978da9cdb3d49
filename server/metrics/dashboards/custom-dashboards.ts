import { AppError } from '@/common/base/errors';
import type { ShownDashboard, TargetPanel } from '@/common/metrics/dashboard-view';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { DashboardFiles } from './dashboard-files';
import { newDashboardText, readDashboardText, withPanel } from './dashboard-text';

export interface CustomDashboardsDeps {
  readonly audit: AuditService;
  /** The server's data directory. */
  readonly directory: string;
}

/** User-created dashboards, one file each. Every change is audited with its content. */
export class CustomDashboards {
  readonly #files: DashboardFiles;
  readonly #audit: AuditService;

  constructor({ audit, directory }: CustomDashboardsDeps) {
    this.#files = new DashboardFiles(directory);
    this.#audit = audit;
  }

  /** Sorted by name, with an error for each invalid file. */
  list(): {
    readonly dashboards: readonly ShownDashboard[];
    readonly faults: readonly string[];
  } {
    const read = this.#files.names().flatMap((name) => this.#files.read(name)?.dashboard ?? []);
    return {
      dashboards: read.filter((one) => typeof one !== 'string'),
      faults: [...read.filter((one) => typeof one === 'string'), ...this.#files.ignored()],
    };
  }

  /** An invalid dashboard has no panels, but includes its text for editing. */
  find(name: string): (ShownDashboard & { readonly text: string }) | undefined {
    const file = this.#files.read(name);
    if (file === undefined) return undefined;
    const { dashboard, text } = file;
    const broken = { id: name, pack: null, title: name, group: '', panels: [] };
    return { ...(typeof dashboard === 'string' ? broken : dashboard), text };
  }

  /** @throws {AppError} INVALID with the line of the error */
  async save(name: string, text: string, by: Actor): Promise<void> {
    readDashboardText(name, text);
    const before = this.#files.read(name)?.text;
    this.#files.write(name, text);
    await this.#audit.recordAlone({
      ...{ by, action: 'dashboard.save', target: `dashboard:${name}`, targetName: name },
      ...{ before: before === undefined ? undefined : { text: before }, after: { text } },
    });
  }

  /** Appends a panel, creating the dashboard if needed. */
  async addPanel(name: string, panel: TargetPanel, by: Actor): Promise<void> {
    const known = this.#files.read(name)?.text;
    const text = known === undefined ? newDashboardText(name, panel) : withPanel(known, panel);
    await this.save(name, text, by);
  }

  /** @throws {AppError} NOT_FOUND */
  async remove(name: string, by: Actor): Promise<void> {
    const text = this.#files.read(name)?.text;
    if (text === undefined) throw new AppError('NOT_FOUND', `Dashboard ${name} not found.`);
    this.#files.remove(name);
    await this.#audit.recordAlone({
      ...{ by, action: 'dashboard.remove', target: `dashboard:${name}`, targetName: name },
      before: { text },
    });
  }
}
