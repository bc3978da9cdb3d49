import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@/common/base/errors';
import {
  DASHBOARD_TEXT_MAX,
  dashboardName,
  type ShownDashboard,
} from '@/common/metrics/dashboard-view';
import { hasErrno, unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';
import { readDashboardText } from './dashboard-text';

const ENDING = '.yaml';

export interface DashboardFile {
  readonly text: string;
  /** The dashboard, or an error message if the file is invalid. */
  readonly dashboard: ShownDashboard | string;
}

/** One file per dashboard, read on every request, so that manual edits and version control work. */
export class DashboardFiles {
  readonly #directory: string;

  /** @param directory the server's data directory */
  constructor(directory: string) {
    this.#directory = join(directory, 'dashboards');
  }

  names(): readonly string[] {
    try {
      return readdirSync(this.#directory)
        .filter((file) => file.endsWith(ENDING))
        .map((file) => file.slice(0, -ENDING.length))
        .filter((name) => dashboardName.safeParse(name).success)
        .sort();
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return [];
      throw error;
    }
  }

  read(name: string): DashboardFile | undefined {
    const path = this.#pathOf(name);
    try {
      if (statSync(path).size > DASHBOARD_TEXT_MAX) {
        return { text: '', dashboard: `${path}: it is larger than ${DASHBOARD_TEXT_MAX} bytes.` };
      }
      const text = readFileSync(path, 'utf8');
      return { text, dashboard: readOrError(name, text, path) };
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return undefined;
      throw error;
    }
  }

  write(name: string, text: string): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    writeFileAtomic(this.#pathOf(name), text);
  }

  remove(name: string): void {
    unlinkIfThere(this.#pathOf(name));
  }

  #pathOf(name: string): string {
    return join(this.#directory, `${dashboardName.parse(name)}${ENDING}`);
  }
}

function readOrError(name: string, text: string, path: string): ShownDashboard | string {
  try {
    return readDashboardText(name, text);
  } catch (error) {
    return `${path}: ${messageOf(error)}`;
  }
}
