import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { messageOf } from '@/common/base/errors';
import {
  DASHBOARD_TEXT_MAX,
  dashboardName,
  type ShownDashboard,
} from '@/common/metrics/dashboard-view';
import { hasErrno, unlinkIfThere } from '@/common/node/atomic-file';
import { decodeTextFile } from '@/common/node/decode-text-file';
import { readDashboardText } from './dashboard-text';

const ENDING = /\.ya?ml$/;
/** Hidden files, notes, and the backups of editors. */
const UNRELATED = /^\.|\.(?:md|bak|orig|tmp)$|~$|^README/i;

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
    return this.#files()
      .filter((file) => this.#problemOf(file) === undefined)
      .map((file) => file.replace(ENDING, ''))
      .sort();
  }

  /** An error message for each file that is not loaded. */
  ignored(): readonly string[] {
    return this.#files().flatMap((file) => {
      const problem = this.#problemOf(file);
      return problem === undefined
        ? []
        : [`${join(this.#directory, file)}: not loaded. ${problem}`];
    });
  }

  #problemOf(file: string): string | undefined {
    if (!ENDING.test(file)) return 'Expected NAME.yaml or NAME.yml directly in this folder.';
    const name = dashboardName.safeParse(file.replace(ENDING, ''));
    if (!name.success) return name.error.issues[0]?.message;
    const loaded = basename(this.#pathOf(name.data));
    if (!existsSync(join(this.#directory, file))) return 'It is a broken link.';
    return loaded === file ? undefined : `${loaded} has the same name.`;
  }

  #files(): string[] {
    try {
      return readdirSync(this.#directory).filter((file) =>
        ENDING.test(file) ? !file.startsWith('.') : !UNRELATED.test(file),
      );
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
      const text = decodeTextFile(path);
      return { text, dashboard: readOrError(name, text, path) };
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) return undefined;
      return { text: '', dashboard: `${path}: ${messageOf(error)}` };
    }
  }

  remove(name: string): void {
    unlinkIfThere(this.#pathOf(name));
  }

  #pathOf(name: string): string {
    const stem = join(this.#directory, dashboardName.parse(name));
    return !existsSync(`${stem}.yaml`) && existsSync(`${stem}.yml`)
      ? `${stem}.yml`
      : `${stem}.yaml`;
  }
}

export function readOrError(name: string, text: string, path: string): ShownDashboard | string {
  try {
    return readDashboardText(name, text);
  } catch (error) {
    return `${path}: ${messageOf(error)}`;
  }
}
