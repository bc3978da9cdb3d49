import type { Host } from '@/agent/collectors/host';
import type { LatestServices } from '../systemd/latest-services';
import { enabledUserUnits, type UserUnit } from '../systemd/user-units';
import { processesByUnit, type ServiceProcess } from './service-processes';

export interface RunningService {
  readonly name: string;
  /** Its oldest process. */
  readonly main: ServiceProcess;
  readonly processes: readonly ServiceProcess[];
  /** An administrator or a user defined it, and not a package. */
  readonly isCustom: boolean;
  /** systemd is starting or stopping it, or it started recently. */
  readonly isChanging: boolean;
}

export interface Services {
  /** The system's daemons and the enabled services of lingering users, by name. */
  readonly running: ReadonlyMap<string, RunningService>;
  readonly ofUsers: readonly (UserUnit & { readonly isManagerChanging: boolean })[];
  /** Whether a service is configured to start at boot, and is not ignored. */
  isEnabled(name: string): boolean;
}

/** How long a program may take to start its children and open its ports. */
export const START_MS = 5 * 60_000;

export async function readServices(
  host: Host,
  { daemons, declared, failed }: LatestServices,
  ignored: readonly string[],
): Promise<Services> {
  const byUnit = await processesByUnit(host);
  const running = new Map<string, RunningService>();
  const add = (name: string, key: string, isCustom: boolean, isActive: boolean): void => {
    const processes = byUnit.get(key) ?? [];
    const [main] = processes;
    if (main === undefined) return;
    const isChanging = !isActive || main.ageMs < START_MS;
    running.set(name, { name, main, processes, isCustom, isChanging });
  };
  for (const { name, path, starting } of daemons)
    add(name, name, /^\/(?:etc|opt|srv|usr\/local)\//.test(path), !starting);
  const uptimeMs = Math.max(0, ...[...byUnit.values()].map(([main]) => main?.ageMs ?? 0));
  const ofUsers = enabledUserUnits(host)
    .filter(({ name }) => !ignored.includes(name))
    .map((one) => {
      const manager = byUnit.get(`${one.uid}/init.scope`)?.[0];
      const isManagerChanging =
        failed.includes(`user@${one.uid}.service`) || (manager?.ageMs ?? uptimeMs) < START_MS;
      return { ...one, isManagerChanging };
    });
  for (const { name, uid, unit } of ofUsers) add(name, `${uid}/${unit}`, true, true);
  const isEnabled = (name: string): boolean =>
    (declared.has(name) && !ignored.includes(name)) || ofUsers.some((one) => one.name === name);
  return { running, ofUsers, isEnabled };
}
