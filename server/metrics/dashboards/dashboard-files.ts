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
  /** A sentence in place of a dashboard where the file is wrong. */
  readonly dashboard: ShownDashboard | string;
}

/**
 * Dashboards as files, one each, for people and for version control as much as for pages: whatever is
 * there is read when it is asked for.
 */
export class DashboardFiles {
  readonly #directory: string;

  /** @param directory the server's part of the data directory */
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
      return { text, dashboard: readOrSay(name, text, path) };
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

function readOrSay(name: string, text: string, path: string): ShownDashboard | string {
  try {
    return readDashboardText(name, text);
  } catch (error) {
    return `${path}: ${messageOf(error)}`;
  }
}
