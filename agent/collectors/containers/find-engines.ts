import { posix } from 'node:path';
import type { CollectorParameters } from '../define-collector';
import type { Host } from '../host';
import { ServiceError } from '../network/service-error';
import { processesOf } from '../service/running-programs';
import { EngineApi } from './engine-api';
import { wouldStartDocker } from './socket-activation';

/** A container engine that may be on this host. */
export interface Engine {
  readonly api: EngineApi;
  readonly socket: string;
  /** Follows the names of its containers: empty, `@alice` or `@alice:docker`. */
  readonly suffix: string;
  /** `Podman`, `Podman of alice` or `Docker of alice`. Empty for the configured engine. */
  readonly title: string;
  /** Its user, if it is at a standard path. */
  readonly uid?: number;
  readonly user?: string;
  /** Podman runs containers, but has no socket. */
  readonly lacksSocket?: boolean;
}

const ROOT_PODMAN = '/run/podman/podman.sock';
const USER_SOCKET = /^\/run\/user\/(\d{1,10})\/(?:podman\/podman|docker)\.sock$/;
const DOCKER_PROGRAMS = ['/usr/bin/dockerd', '/usr/sbin/dockerd', '/usr/local/bin/dockerd'];

/** The configured engine, followed by those at the standard paths of Podman and rootless Docker. */
export function findEngines(host: Host, parameters: CollectorParameters): [Engine, ...Engine[]] {
  const [socket, url] = [parameters.text('socket'), parameters.text('url')];
  const target = url === '' ? targetOf(host, socket) : '';
  const main = {
    api: new EngineApi({ socket, url, isAsleep: () => wouldStartDocker(host, target) }),
    socket: url || target,
    suffix: '',
    title: '',
  };
  if (host.openSocket === undefined || !parameters.flag('find_engines')) return [main];
  const present = standardSockets(host);
  const missing = [...podmanUsers(host)].map(podmanSocket).filter((one) => !present.includes(one));
  const others = [...present.filter((path) => path !== target), ...missing];
  if (others.length === 0) return [main];
  // Root's Podman has the plain names unless another engine has them.
  const hasMain =
    target !== ROOT_PODMAN &&
    (url !== '' || [socket, ...DOCKER_PROGRAMS].some((path) => host.exists(path)));
  const accounts = host.tryText('/etc/passwd') ?? '';
  return [
    main,
    ...others.map((path) => ({
      ...engineAt(host, path, accounts),
      ...((path === target || (path === ROOT_PODMAN && !hasMain)) && { suffix: '' }),
      lacksSocket: missing.includes(path),
    })),
  ];
}

function engineAt(host: Host, socket: string, accounts: string): Engine {
  const uid = ownerOf(socket) ?? 0;
  const user = new RegExp(`^(\\w[\\w.-]*):[^:]*:${uid}:`, 'm').exec(accounts)?.[1] ?? String(uid);
  const isPodman = socket.endsWith('podman.sock');
  return {
    ...{ api: new EngineApi({ socket, uid, host }), socket, uid, user },
    suffix: `@${user}${isPodman ? '' : ':docker'}`,
    title: uid === 0 ? 'Podman' : `${isPodman ? 'Podman' : 'Docker'} of ${user}`,
  };
}

/** The user of a socket at a standard path of Podman or rootless Docker. */
export function ownerOf(socket: string): number | undefined {
  const uid = socket === ROOT_PODMAN ? '0' : USER_SOCKET.exec(socket)?.[1];
  return uid === undefined ? undefined : Number(uid);
}

/** Links are omitted: podman-docker adds them, and a user can point one anywhere. */
function standardSockets(host: Host): string[] {
  const ofUsers = host
    .list('/run/user')
    .filter((uid) => /^[1-9]\d{0,9}$/.test(uid))
    .flatMap((uid) => [podmanSocket(Number(uid)), `/run/user/${uid}/docker.sock`]);
  return [ROOT_PODMAN, ...ofUsers].filter(
    (path) =>
      (host.readLink(posix.dirname(path)) ?? host.readLink(path)) === undefined &&
      host.exists(path),
  );
}

function podmanSocket(uid: number): string {
  return uid === 0 ? ROOT_PODMAN : `/run/user/${uid}/podman/podman.sock`;
}

function targetOf(host: Host, socket: string): string {
  const link = host.readLink(socket);
  const path = link === undefined ? socket : posix.resolve(posix.dirname(socket), link);
  return path.replace(/^\/var\/run\//, '/run/');
}

/** The users whose Podman runs containers. CRI-O and nested engines also run conmon. */
export function podmanUsers(host: Host): Set<number> {
  return new Set(
    processesOf(host, ['conmon']).flatMap((pid) => {
      const status = host.tryText(`/proc/${pid}/status`) ?? '';
      const uid = /^Uid:\t(\d+)/m.exec(status)?.[1];
      if (uid === undefined || /^NSpid:\t\d+\t/m.test(status)) return [];
      return host.tryText(`/proc/${pid}/cmdline`)?.includes('/libpod/') ? Number(uid) : [];
    }),
  );
}

/** Whether systemd holds the socket of a stopped Docker engine, which a request would start. */
export function isAsleep(host: Host, { socket }: Engine): boolean {
  return wouldStartDocker(host, socket);
}

/** The command that enables the socket of a Podman engine. */
export function socketFix({ uid, user }: Engine): string {
  return uid === 0
    ? 'Run: systemctl enable --now podman.socket'
    : `As ${user}, run: systemctl --user enable --now podman.socket`;
}

/**
 * The engine of a container, and the name that it has there.
 * @param container such as `web` or `web@alice`
 * @throws {Error} if the engine cannot be queried
 */
export function locateContainer(
  host: Host,
  parameters: CollectorParameters | undefined,
  container: string,
): { engine: Engine; name: string } {
  if (parameters === undefined) throw new Error('the docker pack is not loaded');
  const [name = ''] = container.split('@');
  const suffix = container.slice(name.length);
  const engine = findEngines(host, parameters).findLast((each) => each.suffix === suffix);
  if (engine === undefined) throw new ServiceError('absent', `${suffix} has no running engine`);
  if (engine.lacksSocket)
    throw new Error(`${engine.title} has no API socket. ${socketFix(engine)}`);
  if (isAsleep(host, engine)) throw new ServiceError('absent', 'dockerd is not running');
  return { engine, name };
}
