import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { IssuedEnrolmentToken } from '@/common/fleet/enrolment';
import type { NodeRow } from '@/common/fleet/node';
import { systemClock } from '@/common/node/system-clock';
import { createCaller } from '@/server/api/app-router';
import { createAgentApi } from '@/server/api/http/agent-api';
import { createHandlers } from '@/server/api/http/handlers';
import { createHttpServer } from '@/server/api/http/http-server';
import { listen } from '@/server/api/http/listen';
import { createHostRule } from '@/server/api/http/origin';
import { sendText } from '@/server/api/http/responses';
import { openTls } from '@/server/api/http/tls-manager';
import { createTlsPort } from '@/server/api/http/tls-port';
import { acceptUpgrades } from '@/server/api/http/upgrades';
import { createUserApi } from '@/server/api/http/user-api';
import { createAgentFiles } from '@/server/api/install/agent-files';
import { createInstallHandler } from '@/server/api/install/install-handler';
import type { Services } from '@/server/api/services';
import type { Database } from '@/server/db/database';
import { createClientAddress } from '@/server/platform/client-address';
import { wireServices } from '@/server/wire-services';
import { openTestDatabase, quietLog } from '../../support/test-database';
import { actorFor, admin, CHEAP_PASSWORDS } from '../../support/test-server';

/** A server on the test network, with a self-signed certificate and no UI. */
export interface HostsServer extends AsyncDisposable {
  /** SHA-256 of the certificate's public key, as pinned by the install command. */
  readonly spkiPin: string;
  /** Its data directory. */
  readonly directory: string;
  readonly services: Services;
  readonly database: Database;
  issue(options?: {
    readonly usesMax?: number;
    readonly addressRange?: string;
    readonly needsApproval?: boolean;
    readonly zone?: string;
  }): Promise<IssuedEnrolmentToken>;
  nodes(): Promise<readonly NodeRow[]>;
  approve(nodeId: string): Promise<void>;
  /** Its procedures, called by an admin. */
  admin(): ReturnType<typeof createCaller>;
}

export async function startHostsServer(
  address: string,
  agentDirectory: string,
  port: number,
  { version = '0.0.0-test' }: { readonly version?: string } = {},
): Promise<HostsServer> {
  const [clock, log] = [systemClock, quietLog];
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-hosts-server-'));
  const database = await openTestDatabase();
  const hosts = createHostRule([]);
  const addressOf = createClientAddress([]);
  const tls = await openTls({ directory, given: undefined, names: [], clock, log });
  const http = createHttpServer({ hosts, addressOf, development: false, log });
  const door = createTlsPort({ http: http.server, tls, hosts, clock, log });
  await listen(door, address, port);
  const origin = `https://${address}:${port}`;
  const wired = await wireServices({
    ...{ database, clock, log, directory, origin, tls: tls.view },
    passwordCost: CHEAP_PASSWORDS,
    version,
    connections: () => ({ agents: agents.sockets.clients.size, pages: 0 }),
  });
  const userApi = createUserApi(wired.services, log);
  const agents = createAgentApi(wired.sessions, log, { hasOwnCertificate: true, addressOf });
  const stopWatching = acceptUpgrades(http.server, {
    ...{ hosts, addressOf, clock, log, development: undefined },
    userSockets: userApi.sockets,
    agents: agents.sockets,
  });
  const { spkiPin } = tls.view();
  const install = createInstallHandler({
    files: createAgentFiles(agentDirectory),
    endpoint: () => ({ isEncrypted: true, spkiPin }),
  });
  const pages = {
    handle: (_: unknown, response: Parameters<typeof sendText>[0]) =>
      sendText(response, 200, 'a page'),
  };
  http.serve(createHandlers({ services: wired.services, database, userApi, pages, install }));
  const caller = () =>
    createCaller({
      actor: actorFor({ ...admin, grants: ['exec', 'enforce'] }, clock),
      address,
      services: wired.services,
    });
  return {
    spkiPin,
    directory,
    services: wired.services,
    database,
    issue: (options = {}) => caller().enrolment.create(options),
    nodes: async () => (await caller().nodes.list({})).rows,
    async approve(nodeId) {
      await caller().enrolment.approve({ nodeId });
    },
    admin: caller,
    async [Symbol.asyncDispose]() {
      stopWatching();
      for (const socket of agents.sockets.clients) socket.terminate();
      tls.stop();
      door.close();
      http.server.closeAllConnections();
      await wired.stop();
      await database.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
