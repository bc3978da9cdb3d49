import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { startFailure } from '@/common/node/start-failure';
import { createHttpServer } from './api/http/http-server';
import { listen, listenForHeartbeats, listenLocally } from './api/http/listen';
import { createHostRule } from './api/http/origin';
import { createPlaintextPolicy } from './api/http/plaintext-policy';
import { publicUrlsOf } from './api/http/public-urls';
import { openTls, type TlsManager } from './api/http/tls-manager';
import { createTlsPort } from './api/http/tls-port';
import type { ServerConfig } from './env';
import type { OpenServer } from './open-server';
import { createClientAddress } from './platform/client-address';
import { isLoopbackHost } from './platform/loopback';

export interface ServerDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly version: string;
  /** The folder with `app/`, `.next/` and `prisma/`. */
  readonly projectDirectory: string;
  /** Called as soon as the port accepts requests. */
  readonly onListening: (url: string) => void;
  /** Reports startup progress. */
  readonly onStep: (step: string) => void;
  /** Called when the database has failed permanently. The process should exit and be restarted. */
  readonly onFatal: (error: Error) => void;
}

export interface RunningServer extends OpenServer {
  /** The server's public URL. */
  readonly url: string;
  readonly port: number;
  /** The server URL for the local agent. */
  readonly agentUrl: string;
  /** The SHA-256 of the self-signed certificate as browsers show it; `undefined` without one. */
  readonly ownCertificate: string | undefined;
  /** Reloads the certificate files. */
  reloadTls(): Promise<void>;
}

/**
 * Listens immediately to show startup progress, then loads the remaining code, the database and the
 * pages.
 * @throws {AppError} if the port or data directory is in use, or the directory is not writable
 */
export async function startServer(config: ServerConfig, deps: ServerDeps): Promise<RunningServer> {
  const { development, installation } = config;
  const hosts = createHostRule(config.names, config.origin);
  const addressOf = createClientAddress(config.trustedProxies);
  const isPrivate = createPlaintextPolicy(config.trustedProxies);
  const log = deps.log.part('http');
  const directory = join(config.dataDirectory, 'server');
  const tls = await openTlsFor(config, { ...deps, directory });
  const isStrict = tls?.view().mode === 'given';
  const http = createHttpServer({ hosts, addressOf, isStrict, development, installation, log });
  const listener =
    tls === undefined
      ? http.server
      : createTlsPort({ http: http.server, tls, hosts, clock: deps.clock, log });
  const port = await listen(listener, config.host, config.port, installation);
  const local = await listenLocally(listener, config.host, port, installation);
  const { url, agentUrl } = publicUrlsOf({ ...config, port, isEncrypted: tls !== undefined });
  deps.onListening(url);
  function closeListener(): void {
    tls?.stop();
    local?.close();
    listener.close();
    http.heartbeats.close();
  }
  try {
    if (config.heartbeats) await listenForHeartbeats(http.heartbeats, config.heartbeats);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const { openServer } = await import('./open-server');
    const open = await openServer({
      ...deps,
      http,
      hosts,
      directory,
      url,
      tls: tls?.view,
      databaseUrl: config.databaseUrl,
      backup: config.backup,
      alertPrograms: config.alertPrograms,
      retention: config.retention,
      lines: config.lines,
      forward: config.forward,
      victoria: config.victoria,
      oidc: config.oidc,
      addressOf,
      isPrivate,
      development,
      installation,
      onStep(step) {
        http.waitFor(step);
        deps.onStep(step);
      },
    });
    return {
      ...open,
      url,
      port,
      agentUrl,
      ownCertificate: tls?.ownFingerprint(),
      reloadTls: async () => tls?.reload(),
      async close() {
        closeListener();
        await open.close();
      },
    };
  } catch (error) {
    closeListener();
    http.server.closeAllConnections();
    throw startFailure(error, config.dataDirectory);
  }
}

/** Remotely reachable listeners use TLS, even behind a proxy. It is optional on loopback. */
async function openTlsFor(
  { host, tls: given, names, dataDirectory }: ServerConfig,
  { clock, log, directory }: Pick<ServerDeps, 'clock' | 'log'> & { readonly directory: string },
): Promise<TlsManager | undefined> {
  if (given === undefined && isLoopbackHost(host)) return undefined;
  try {
    return await openTls({ directory, given, names, clock, log: log.part('tls') });
  } catch (error) {
    throw startFailure(error, dataDirectory);
  }
}
