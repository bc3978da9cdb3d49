import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Installation } from '@/common/admin/installation';
import type { User } from '@/common/admin/user';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { systemClock } from '@/common/node/system-clock';
import type { ValidateDeployment } from '@/common/packs/pack-validation';
import type { OidcConfig } from '@/server/access/auth/oidc';
import type { PasswordCost } from '@/server/access/auth/password-hash';
import { createCaller } from '@/server/api/app-router';
import { createAgentApi } from '@/server/api/http/agent-api';
import { createHandlers } from '@/server/api/http/handlers';
import { createHttpServer } from '@/server/api/http/http-server';
import { listen } from '@/server/api/http/listen';
import { createHostRule } from '@/server/api/http/origin';
import { createPlaintextPolicy } from '@/server/api/http/plaintext-policy';
import { sendText } from '@/server/api/http/responses';
import { openTls, type TlsFiles } from '@/server/api/http/tls-manager';
import { createTlsPort } from '@/server/api/http/tls-port';
import { acceptUpgrades } from '@/server/api/http/upgrades';
import { createUserApi } from '@/server/api/http/user-api';
import { createAgentFiles } from '@/server/api/install/agent-files';
import { createInstallHandler } from '@/server/api/install/install-handler';
import type { Database } from '@/server/db/database';
import type { ForwardConfig } from '@/server/metrics/forwarding/forwarding';
import type { VictoriaConfig } from '@/server/metrics/victoria/victoria-config';
import type { Actor } from '@/server/platform/actor';
import type { AddressRange } from '@/server/platform/address-range';
import type { BackupConfig } from '@/server/platform/backups/backup-module';
import { createClientAddress } from '@/server/platform/client-address';
import { type WiredServices, wireServices } from '@/server/wire-services';
import { runDirectory } from './leaks/temporary-directory';
import { openTestDatabase, quietLog } from './test-database';

export interface TestServer extends AsyncDisposable {
  readonly url: string;
  readonly port: number;
  /** Identifies the server to agents. */
  readonly fingerprint: string;
  readonly services: WiredServices['services'];
  readonly database: Database;
  /** The server's part of its data directory. */
  readonly directory: string;
  /** Calls procedures as a user, or anonymously. */
  as(user: User | undefined): ReturnType<typeof createCaller>;
  /** Stops the server and leaves the database open. */
  stop(): Promise<void>;
}

export interface TestServerOptions {
  readonly database?: Database;
  /** Holds keys across restarts. Default: a new directory. */
  readonly directory?: string;
  readonly clock?: Clock;
  readonly log?: Log;
  readonly port?: number;
  readonly installation?: Installation;
  /** Uses a self-signed certificate, as for remote access. */
  readonly isEncrypted?: boolean;
  /** Uses a supplied certificate. */
  readonly given?: TlsFiles;
  readonly trustedProxies?: readonly AddressRange[];
  readonly oidc?: OidcConfig;
  /** Password hashing is cheap unless a test needs the real cost. */
  readonly passwordCost?: PasswordCost;
  readonly alertPrograms?: readonly string[];
  readonly forward?: ForwardConfig;
  readonly victoria?: VictoriaConfig;
  readonly backup?: BackupConfig;
  /** A server on the same PostgreSQL, whose keys this one has a copy of. */
  readonly beside?: TestServer;
}

export const CHEAP_PASSWORDS: PasswordCost = { logN: 4, r: 8, p: 1 };

export const admin: User = {
  id: 'u1',
  name: 'Ada',
  email: 'ada@example.org',
  role: 'admin',
  grants: [],
};
export const viewer: User = {
  id: 'u2',
  name: 'Vic',
  email: 'vic@example.org',
  role: 'viewer',
  grants: [],
};

let validator: Promise<ValidateDeployment> | undefined;

/** Needs no build. Loaded at the first push, and shared by all servers of a process. */
const validateFromSource: ValidateDeployment = async (files) => {
  validator ??= import('@/agent/runtime/validate-deployment').then((module) =>
    module.createDeploymentValidator(join(import.meta.dirname, '../../packs')),
  );
  return (await validator)(files);
};

async function ownDatabase() {
  const database = await openTestDatabase();
  return { database, databaseUrl: database.place.url };
}

async function tlsOf(
  { isEncrypted, given }: TestServerOptions,
  tools: { readonly directory: string; readonly clock: Clock; readonly log: Log },
) {
  if (!isEncrypted && given === undefined) return undefined;
  return openTls({ ...tools, given, names: [] });
}

/** A full server with a real database and sockets, but no UI. */
export async function startTestServer(options: TestServerOptions = {}): Promise<TestServer> {
  const clock = options.clock ?? systemClock;
  const log = options.log ?? quietLog;
  const { database, databaseUrl } =
    options.database === undefined
      ? await ownDatabase()
      : { database: options.database, databaseUrl: undefined };
  const directory = options.directory ?? directoryOf(database);
  if (options.beside !== undefined) copyKeys(options.beside.database, directory);
  const hosts = createHostRule(['ops.example.org']);
  const addressOf = createClientAddress(options.trustedProxies ?? []);
  const http = createHttpServer({
    hosts,
    development: false,
    installation: options.installation,
    log,
  });
  const tls = await tlsOf(options, { directory, clock, log });
  const door =
    tls === undefined ? http.server : createTlsPort({ http: http.server, tls, hosts, clock, log });
  const port = await listen(door, '127.0.0.1', options.port ?? 0);
  const url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`;
  const wired = await wireServices({
    database,
    clock,
    log,
    directory,
    origin: url,
    installation: options.installation,
    tls: tls?.view,
    databaseUrl,
    oidc: options.oidc,
    passwordCost: options.passwordCost ?? CHEAP_PASSWORDS,
    alertPrograms: options.alertPrograms,
    forward: options.forward,
    victoria: options.victoria,
    backup: options.backup,
    validateDeployment: validateFromSource,
    version: '0.0.0-test',
    connections: () => ({ agents: agents.sockets.clients.size, pages: 0 }),
  });
  const userApi = createUserApi(wired.services, log);
  const agents = createAgentApi(wired.sessions, log, {
    addressOf,
    hasOwnCertificate: tls?.view().mode === 'own',
  });
  const stopWatching = acceptUpgrades(http.server, {
    hosts,
    addressOf,
    isPrivate: createPlaintextPolicy(options.trustedProxies ?? []),
    userSockets: userApi.sockets,
    agents: agents.sockets,
    development: undefined,
    clock,
    log,
  });
  const pages = {
    handle: (_: unknown, response: Parameters<typeof sendText>[0]) =>
      sendText(response, 200, 'a page'),
  };
  const install = createInstallHandler({
    files: createAgentFiles('dist/agent'),
    endpoint: () => ({ isEncrypted: false, spkiPin: null }),
  });
  http.serve(createHandlers({ services: wired.services, database, userApi, pages, install }));

  let isStopped = false;
  async function stop(): Promise<void> {
    if (isStopped) return;
    isStopped = true;
    stopWatching();
    for (const socket of [...userApi.sockets.clients, ...agents.sockets.clients])
      socket.terminate();
    tls?.stop();
    door.close();
    http.server.closeAllConnections();
    await wired.stop();
  }
  return {
    url,
    port,
    fingerprint: (await wired.services.enrolment.keys()).fingerprint,
    services: wired.services,
    database,
    directory,
    as: (user) =>
      createCaller({
        actor: user && actorFor(user, clock),
        address: '127.0.0.1',
        services: wired.services,
      }),
    stop,
    async [Symbol.asyncDispose]() {
      await stop();
      if (options.database !== undefined) return;
      await database.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function copyKeys(from: Database, directory: string): void {
  cpSync(join(directoryOf(from), 'keys'), join(directory, 'keys'), { recursive: true });
}

/** Outlives the server, so that one restarted on the same database keeps its keys. */
function directoryOf(database: Database): string {
  const known = directories.get(database);
  if (known !== undefined) return known;
  const directory = mkdtempSync(join(runDirectory(), 'opsbro-test-server-'));
  directories.set(database, directory);
  return directory;
}

const directories = new WeakMap<Database, string>();

/** A browser user who has just authenticated. */
export function actorFor(user: User, clock: Clock): Actor {
  const door = { kind: 'browser', sessionId: 'session-1', provenMs: clock.wallMs() } as const;
  return { user, source: door, address: '127.0.0.1' };
}

/** A new, unique agent public key. */
export function newPublicKey(): Uint8Array<ArrayBuffer> {
  return new Uint8Array(randomBytes(32));
}
