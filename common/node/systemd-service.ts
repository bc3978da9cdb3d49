import { existsSync, lstatSync, mkdirSync, readlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { AppError } from '@/common/base/errors';
import { type Machine, runOrThrow } from './machine';
import { placeFile, removeFile } from './place-file';

/** Installs and removes one system service. See systemctl(1). */
export function systemdService(machine: Machine, name: string) {
  const unit = `${name}.service`;
  const file = `/etc/systemd/system/${unit}`;
  const path = machine.path(file);
  const systemctl = (...words: readonly string[]) => runOrThrow(machine, 'systemctl', ...words);
  return {
    file,
    isInstalled: () => existsSync(path),
    async isRunning() {
      return (await machine.run('systemctl', ['is-active', '--quiet', unit])).code === 0;
    },
    async install(unitText: string, { start = true } = {}) {
      refuseMasked(path, unit);
      mkdirSync(dirname(path), { recursive: true });
      placeFile(path, unitText, 0o644);
      // Also reloads systemd's units.
      await systemctl('enable', '--quiet', unit);
      // Restart even if it is running, because the program may have been replaced.
      if (start) await systemctl('restart', unit);
    },
    async remove() {
      if (!existsSync(path)) return [];
      await systemctl('disable', '--now', '--quiet', unit);
      removeFile(path);
      removeFile(machine.path(`/etc/systemd/system/multi-user.target.wants/${unit}`));
      await systemctl('daemon-reload');
      // There is nothing to reset unless the service had failed.
      await machine.run('systemctl', ['reset-failed', unit]);
      return [file];
    },
  };
}

/** A link to /dev/null means that an administrator masked the unit. */
function refuseMasked(path: string, unit: string): void {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  if (isLink && readlinkSync(path) === '/dev/null') {
    throw new AppError('CONFLICT', `The service is masked; run "systemctl unmask ${unit}" first.`);
  }
}

/** Quotes one argument, escaping `%` and `$` expansion; see systemd.service(5). */
export function systemdWord(word: string): string {
  const plain = word.replaceAll('%', '%%').replaceAll('$', '$$$$');
  if (/^[\w@%+=:,./$-]+$/.test(plain)) return plain;
  return `"${plain.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')}"`;
}
