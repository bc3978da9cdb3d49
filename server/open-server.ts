import { join } from 'node:path';
import type { DemonstrationRequest } from '@/common/admin/demonstration';
import type { Installation } from '@/common/admin/installation';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { TlsView } from '@/common/fleet/enrolment';
import { nodeIdOf } from '@/common/node/node-id';
import { type OidcSettings, openOidc } from './access/auth/oidc-settings';
import { appRouter } from './api/app-router';
import { openConsoleServer } from './api/console/console-server';
import { createAgentApi } from './api/http/agent-api';
import { createHandlers } from './api/http/handlers';
import type { HttpServer } from './api/http/http-server';
import type { HostRule } from './api/http/origin';
import { openPages, type Pages } from './api/http/pages';
import type { PlaintextPolicy } from './api/http/plaintext-policy';
import { acceptUpgrades } from './api/http/upgrades';
import { createUserApi } from './api/http/user-api';
import { createAgentFiles } from './api/install/agent-files';
import { createInstallHandler } from './api/install/install-handler';
import { provideRuntime, type Services } from './api/services';
import type { Database } from './db/database';
import { recordLastDatabase } from './db/last-database';
import { openDatabase } from './db/open-database';
import type { AgentSessions } from './ingest/agent-sessions';
import type { LauncherRequests } from './launcher-link';
import type { ForwardConfig } from './metrics/forwarding/forwarding';
import type { ListenAddress } from './metrics/graphite/lines/open-line-port';
import type { Retention } from './metrics/storage/retention';
import type { VictoriaConfig } from './metrics/victoria/victoria-config';
import type { BackupConfig } from './platform/backups/backup-module';
import type { ClientAddress } from './platform/client-address';
import { wireServices } from './wire-services';

export interface OpenServerDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly version: string;
  readonly projectDirectory: string;
  readonly http: HttpServer;
  readonly hosts: HostRule;
  /** The server's data directory. */
  readonly directory: string;
  /** The server's public URL. */
  readonly url: string;
  /** `undefined` for a plaintext, loopback-only server. */
  readonly tls: (() => TlsView) | undefined;
  /** Selects PostgreSQL instead of the embedded database. */
  readonly databaseUrl: string | undefined;
  readonly backup: BackupConfig;
  /** Programs that alert channels may run. */
  readonly alertPrograms: readonly string[];
  readonly retention: Retention;
  readonly lines: ListenAddress | undefined;
  readonly forward: ForwardConfig;
  /** Replaces the embedded sample store. */
  readonly victoria?: VictoriaConfig | undefined;
  readonly oidc: OidcSettings;
  readonly addressOf: ClientAddress;
  readonly isPrivate: PlaintextPolicy;
  readonly development: boolean;
  readonly installation: Installation;
  readonly onStep: (step: string) => void;
  readonly onFatal: (error: Error) => void;
}

export interface OpenServer {
  /** The fingerprint of the server's identity key. */
  readonly serverKey: string;
  /** A one-time link for the first account; `undefined` if an account exists. */
  setUpLink(): Promise<string | undefined>;
  /** Operations available to the launcher. */
  readonly requests: LauncherRequests;
  /** Subscribes to demo control requests. */
  onTrigger(listener: (request: DemonstrationRequest) => void): void;
  /** Finishes pending requests, then closes the sockets and the database. */
  close(): Promise<void>;
}

/** Enough for PostgreSQL to restart and write a checkpoint. */
const RESERVE_BYTES = 48 * 1024 * 1024;

/** Opens the database and the UI behind an already listening port. */
export async function openServer(deps: OpenServerDeps): Promise<OpenServer> {
  const { clock, log, http, url, directory } = deps;
  const oidc = openOidc(deps.oidc);
  const [database, pages] = await Promise.all([
    openDatabase({
      directory: `${directory}/pg`,
      reserveBytes: RESERVE_BYTES,
      url: deps.databaseUrl,
      clock,
      log: log.part('database'),
      onProgress: deps.onStep,
      onFatal: deps.onFatal,
    }),
    openPages(deps.projectDirectory, deps.development),
  ]);
  deps.onStep('reading the journal');
  let listeners: ReturnType<typeof openListeners> | undefined;
  const { services, sessions, handOverAlerts, stop } = await wireServices({
    ...deps,
    oidc,
    database,
    origin: url,
    connections: () => ({
      agents: listeners?.agents.sockets.clients.size ?? 0,
      pages: listeners?.userApi.sockets.clients.size ?? 0,
    }),
  });
  recordLastDatabase(directory, deps.databaseUrl);
  const opened = openListeners(deps, { services, sessions, database, pages });
  listeners = opened;
  const { userApi, agents, stopWatching } = opened;

  const setUpLink = async () => {
    const code = await services.setUp.issueCode();
    return code === undefined ? undefined : `${url}/setup#${code}`;
  };
  const local = await openConsoleServer({
    services,
    directory,
    log: log.part('console'),
    setUpLink,
  });

  return {
    serverKey: (await services.enrolment.keys()).fingerprint,
    setUpLink,
    requests: launcherRequests(services),
    onTrigger: services.demonstration.onTrigger,
    async close() {
      stopWatching();
      await local.close();
      userApi.requestReconnect();
      http.server.close();
      await handOverAlerts();
      for (const socket of [...userApi.sockets.clients, ...agents.sockets.clients]) {
        socket.close(1012, 'the server is stopping');
      }
      await stop();
      http.server.closeAllConnections();
      await pages.close();
      await database.close();
    },
  };
}

function launcherRequests({ nodes, demonstration }: Services): LauncherRequests {
  return {
    async enrol(agent) {
      const id = nodeIdOf(agent.publicKey);
      await nodes.enrol({ id, ...agent });
      return id;
    },
    demonstrate: demonstration.update,
  };
}

interface Rooms {
  readonly services: Services;
  readonly sessions: AgentSessions;
  readonly database: Database;
  readonly pages: Pages;
}

/** Creates all handlers for the port. */
function openListeners(deps: OpenServerDeps, { services, sessions, database, pages }: Rooms) {
  const { http, log, addressOf, isPrivate, clock, hosts } = deps;
  const userApi = createUserApi(services, log.part('api'));
  const agents = createAgentApi(sessions, log.part('agents'), {
    hasOwnCertificate: deps.tls?.().mode === 'own',
    addressOf,
  });
  provideRuntime({ services, router: appRouter });
  const stopWatching = acceptUpgrades(http.server, {
    hosts,
    addressOf,
    isPrivate,
    userSockets: userApi.sockets,
    agents: agents.sockets,
    development: deps.development ? pages.upgrades : undefined,
    clock,
    log: log.part('http'),
  });
  const install = createInstallHandler({
    files: createAgentFiles(join(deps.projectDirectory, 'dist/agent')),
    endpoint: () => listenerOf(deps.url, deps.tls?.()),
  });
  http.serve(createHandlers({ services, database, userApi, pages, install }));
  return { userApi, agents, stopWatching };
}

/** The endpoint for agents, which pin the certificate if no CA can verify it. */
function listenerOf(url: string, tls: TlsView | undefined) {
  const spkiPin = tls?.mode === 'own' ? tls.spkiPin : null;
  return { isEncrypted: url.startsWith('https:'), spkiPin };
}
