import { posix } from 'node:path';
import type { FileReader } from '../files/file-reader';
import { resolveLinks } from '../files/read-linked';
import type { ServiceFacts } from './service-managers';

const BUS_SOCKET = '/run/dbus/system_bus_socket';
/** In the order in which the system bus searches them. */
const DIRECTORIES = ['/etc', '/run', '/usr/local/share', '/usr/share', '/lib'];

/** Whether a message to a unit's bus name makes systemd start it. */
export async function isBusActivated({ bus }: ServiceFacts, files: FileReader): Promise<boolean> {
  if (bus === undefined || (await files.facts(BUS_SOCKET)) === undefined) return false;
  for (const directory of DIRECTORIES) {
    const file = `${directory}/dbus-1/system-services/${bus.name}.service`;
    const { path, kind } = await resolveLinks(file, files);
    if (kind !== 'file') continue;
    const unit = /^SystemdService\s*=\s*([^\s/]+)/m.exec((await files.text(path)) ?? '')?.[1];
    if (unit === undefined) return false;
    // It is often an alias, which disabling removes. Old systemd versions list only loaded aliases.
    const target = (await files.link(`/etc/systemd/system/${unit}`)) ?? unit;
    return bus.units.includes(posix.basename(target));
  }
  return false;
}
