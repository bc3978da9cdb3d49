import type { Host } from '@/agent/collectors/host';
import { parseAccountFile } from '@/common/base/account-file';
import { LocalPaths } from '../mounts/local-paths';
import { serviceType } from './enabled-services';

/** An enabled service of a lingering user, which therefore runs without a login. */
export interface UserUnit {
  /** Such as `alice/shop.service`. */
  readonly name: string;
  readonly uid: number;
  readonly unit: string;
}

const UNITS_OF_USER_MAX = 50;
const WANTS = ['default.target.wants', 'multi-user.target.wants'];

/** Omits masked and one-shot units, and home directories on network file systems. */
export function enabledUserUnits(host: Host): UserUnit[] {
  const lingering = host.list('/var/lib/systemd/linger');
  if (lingering.length === 0) return [];
  const paths = new LocalPaths(host);
  return parseAccountFile(host.tryText('/etc/passwd') ?? '', 'user')
    .filter(({ name }) => lingering.includes(name))
    .flatMap(({ name, id, rest: [, , home] }) =>
      [`${home}/.config/systemd/user`, `/run/user/${id}/systemd/generator`]
        .flatMap((folder) => enabledIn(host, paths, folder))
        .map((unit) => ({ name: `${name}/${unit}`, uid: id, unit })),
    );
}

function enabledIn(host: Host, paths: LocalPaths, folder: string): string[] {
  const isDaemon = (wants: string, unit: string): boolean => {
    if (paths.resolve(`${folder}/${unit}`) === '/dev/null') return false;
    const file = paths.resolve(`${wants}/${unit}`);
    const text = file && (host.tryUntrustedText ?? host.tryText)(file);
    return serviceType(text ?? '') !== 'oneshot';
  };
  return WANTS.flatMap((name) => paths.resolve(`${folder}/${name}`) ?? []).flatMap((wants) =>
    host
      .list(wants)
      .filter((unit) => unit.endsWith('.service'))
      .slice(0, UNITS_OF_USER_MAX)
      .filter((unit) => isDaemon(wants, unit)),
  );
}
