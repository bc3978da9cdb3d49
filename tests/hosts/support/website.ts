import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VERSION } from '@/common/base/version';
import { openConsoleServer } from '@/server/api/console/console-server';
import { quietLog } from '../../support/test-database';
import type { RootKind } from './debian-root';
import { sh, startHost, type TestHost } from './host';
import { type HostsServer, startHostsServer } from './hosts-server';
import { openNetwork } from './network';
import { must, run } from './run';

const GROUPS = { 'web-1': 'web', 'web-2': 'web', 'lb-1': 'balancer' } as const;
const SERVER_PORT = 21_790;

/** The three bare hosts of the automation tutorial, and a copy of its pack. */
export class Website implements AsyncDisposable {
  /** Holds the other paths, and is the server commands' `--data`. */
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-website-'));
  readonly packs = join(this.directory, 'packs');
  /** The TLS key and its certificate. */
  readonly pem = join(this.directory, 'site.pem');
  /** The admins' private SSH key. */
  readonly sshKey = join(this.directory, 'admin');
  /** The web servers, then the balancer. */
  readonly hosts: TestHost[] = [];
  readonly #cleanUps: (() => PromiseLike<unknown>)[] = [];
  #serverAddress = '';

  get publicKey(): string {
    return readFileSync(`${this.sshKey}.pub`, 'utf8').trim();
  }

  /** Options that keep `ssh` from using this machine's configuration and keys. */
  get sshOptions(): string[] {
    return [
      ...['-F/dev/null', `-i${this.sshKey}`, '-oIdentitiesOnly=yes', '-oBatchMode=yes'],
      ...['-oStrictHostKeyChecking=accept-new', '-oLogLevel=error'],
      `-oUserKnownHostsFile=${join(this.directory, 'known-hosts')}`,
    ];
  }

  async boot(networkId: number, kind: RootKind = 'website'): Promise<void> {
    await must(
      ...['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-noenc', '-subj', '/CN=lb-1'],
      ...['-keyout', this.pem, '-out', this.pem],
    );
    await must('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'admin', '-f', this.sshKey);
    cpSync('examples/website', this.packs, { recursive: true });
    this.edit('parameters.yaml', 'ssh_keys: []', `ssh_keys: [${this.publicKey}]`);
    const network = this.#own(await openNetwork(networkId));
    this.#serverAddress = network.address;
    for (const name of Object.keys(GROUPS)) {
      const host = this.#own(await startHost({ network, name, kind, hasNode: false }));
      this.hosts.push(host);
      await sh(host, `echo '127.0.1.1 ${name}' >>/etc/hosts; : >/etc/resolv.conf`);
    }
  }

  async startServer(agentDirectory: string): Promise<HostsServer> {
    const server = this.#own(
      await startHostsServer(this.#serverAddress, agentDirectory, SERVER_PORT, {
        version: VERSION,
      }),
    );
    const directory = join(this.directory, 'server');
    mkdirSync(directory, { mode: 0o700 });
    const { services } = server;
    const local = await openConsoleServer({
      services,
      directory,
      log: quietLog,
      setUpLink: async () => '',
    });
    this.#cleanUps.push(() => local.close());
    return server;
  }

  /** Installs the agents and enables Raft, as the tutorial does. */
  async enrol(server: HostsServer): Promise<void> {
    const { zones, enrolment } = server.admin();
    await zones.switchGossip({ name: 'default', isOn: true });
    const install = async (group: string, index: number): Promise<void> => {
      const { oneLiner } = await enrolment.create({ groups: [group], allow: ['remediation'] });
      await sh(this.hosts[index], oneLiner);
    };
    await Promise.all(Object.values(GROUPS).map(install));
    await zones.switchRaft({ name: 'default', isOn: true });
    await this.onEach(`opsbro agent wait-initialized --timeout 300
      opsbro gossip wait-members --group web --count 2 --timeout 300`);
    await this.onEach('opsbro raft wait-leader --timeout 300');
  }

  onEach(script: string): Promise<string[]> {
    return Promise.all(this.hosts.map((host) => sh(host, `set -e\n${script}`)));
  }

  /** Replaces text in a file of the pack. */
  edit(file: string, from: string, to: string): void {
    const path = join(this.packs, 'website', file);
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(from, to));
  }

  /** The hosts that serve the home page through the balancer, with the right certificate. */
  async serving(): Promise<string> {
    const { output } = await run('curl', [
      ...['--silent', '--include', '--noproxy', '*', '--max-time', '2', '--cacert', this.pem],
      ...['--resolve', `lb-1:443:${this.hosts[2].address}`, '--header', 'Connection: close'],
      ...['https://lb-1/', 'https://lb-1/'],
    ]);
    const pages = [...output.matchAll(/X-Served-By: (\S+).*?It works/gs)];
    return pages
      .map(([, name]) => name)
      .sort()
      .join();
  }

  /** For each host, whether the user can log in and use sudo. */
  canAdminister(user: string): Promise<boolean[]> {
    return Promise.all(
      this.hosts.map(async ({ address }) => {
        const { code } = await run('ssh', [
          ...this.sshOptions,
          `${user}@${address}`,
          'sudo -n true',
        ]);
        return code === 0;
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cleanUp of this.#cleanUps.toReversed()) await cleanUp();
    rmSync(this.directory, { recursive: true, force: true });
  }

  #own<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#cleanUps.push(() => resource[Symbol.asyncDispose]());
    return resource;
  }
}
