import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { SERVER_SERVICE } from '@/common/admin/installation';
import { hasErrno } from '@/common/node/atomic-file';

/** The effective settings of the systemd service. */
export interface InstalledService {
  readonly commandLine: string;
  readonly data: string;
  readonly databaseUrl: string | undefined;
  readonly backupDirectory: string | undefined;
  /** An environment file that this user may not read, so the settings may be incomplete. */
  readonly unreadableFile: string | undefined;
}

/** Queries systemd, so that drop-in files count too. */
export function readInstalledService(): InstalledService | undefined {
  if (!existsSync(`/etc/systemd/system/${SERVER_SERVICE}.service`)) return undefined;
  const args = ['show', '--property=ExecStart,Environment,EnvironmentFiles', SERVER_SERVICE];
  const { status, stdout } = spawnSync('systemctl', args, { encoding: 'utf8' });
  return status === 0 ? serviceOf(stdout) : undefined;
}

/** Parses the output of `systemctl show`. Environment files override the unit's variables. */
export function serviceOf(properties: string): InstalledService | undefined {
  const variables = new Map(unitAssignments(properties));
  let unreadableFile: string | undefined;
  for (const [, file = ''] of properties.matchAll(/^EnvironmentFiles=(.+) \(ignore_errors=/gm)) {
    try {
      for (const [name, value] of readAssignments(file)) variables.set(name, unquote(value));
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) unreadableFile = file;
    }
  }
  const data = variables.get('OPSBRO_DATA');
  if (!data) return undefined;
  return {
    commandLine: /^ExecStart=(.*)$/m.exec(properties)?.[1] ?? '',
    data: resolve('/', data),
    databaseUrl: variables.get('DATABASE_URL') || undefined,
    backupDirectory: variables.get('OPSBRO_BACKUP_DIRECTORY') || undefined,
    unreadableFile,
  };
}

function unitAssignments(properties: string): [name: string, value: string][] {
  const words = /^Environment=(.*)$/m.exec(properties)?.[1]?.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
  return words.map(unquote).flatMap(assignmentOf);
}

function readAssignments(file: string): [name: string, value: string][] {
  const text = readFileSync(file, 'utf8').replace(/^\s*[#;].*$/gm, '');
  return text.replaceAll('\\\n', '').split('\n').flatMap(assignmentOf);
}

function assignmentOf(line: string): [name: string, value: string][] {
  const [, name, value = ''] = /^(\w+)\s*=\s*(.*)$/.exec(line.trim()) ?? [];
  return name === undefined ? [] : [[name, value]];
}

/** See EnvironmentFile in systemd.exec(5). Unlike in dotenv files, a value may contain `#`. */
function unquote(text: string): string {
  if (/^'.*'$/.test(text)) return text.slice(1, -1);
  if (/^".*"$/.test(text)) return text.slice(1, -1).replace(/\\(["\\`$])/g, '$1');
  return text.replace(/\\(.)/g, '$1');
}
