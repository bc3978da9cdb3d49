import type { CollectContext } from '@/agent/collectors/define-collector';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { perHost } from '../linux/per-host';
import { readApacheConfig } from './config/apache';
import { readCaddyConfig } from './config/caddy';
import { readHaproxyConfig } from './config/haproxy';
import { readNginxConfig } from './config/nginx';
import type { WebConfig } from './config/web-config';

/** Debian keeps the program `apache2` in another package, which stays when Apache is removed. */
const EXECUTABLES: Readonly<Record<string, readonly string[]>> = {
  apache: ['apache2ctl', 'httpd'],
};

function webServer(
  pack: string,
  name: string,
  programs: readonly string[],
  read: typeof readNginxConfig,
) {
  const executables = EXECUTABLES[pack] ?? programs;
  const watch = new ServiceWatch({ pack, name, programs, executables, services: programs });
  const cache = perHost<{ path?: string; untilMs: number; config?: Promise<WebConfig> }>(() => ({
    untilMs: 0,
  }));
  return { pack, name, watch, read, cache };
}

export type WebServer = ReturnType<typeof webServer>;

export const NGINX = webServer('nginx', 'nginx', ['nginx'], readNginxConfig);
export const APACHE = webServer('apache', 'Apache', ['apache2', 'httpd'], readApacheConfig);
export const HAPROXY = webServer('haproxy', 'HAProxy', ['haproxy'], readHaproxyConfig);
export const CADDY = webServer('caddy', 'Caddy', ['caddy'], readCaddyConfig);

const CACHE_MS = 25_000;

/** The servers that run on this host or are expected to. A stopped one keeps its problems. */
export function detectedServers(context: CollectContext): WebServer[] {
  return [NGINX, APACHE, HAPROXY, CADDY].filter(
    ({ watch }) => watch.isExpected(context) || watch.runsOnHost(context.host),
  );
}

/**
 * @param context with the parameters of this pack
 * @returns `undefined` without a configuration file
 */
export async function configOf(
  { pack, read, cache }: WebServer,
  { host, parameters }: CollectContext,
): Promise<WebConfig | undefined> {
  const path = parameters.texts(`${pack}_config`).find((each) => host.exists(each));
  if (path === undefined) return undefined;
  const cached = cache(host);
  if (cached.path !== path || host.nowMs() >= cached.untilMs)
    Object.assign(cached, { path, untilMs: host.nowMs() + CACHE_MS, config: read(host, path) });
  return await cached.config;
}
