import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { VERSION } from '@/common/base/version';
import { admin } from '../../support/test-server';
import { sh, startHost, type TestHost } from './host';
import { type HostsServer, startHostsServer } from './hosts-server';
import { openNetwork } from './network';
import { must, type Ran, run } from './run';
import { WITHOUT_CPU_CHECKS } from './without-cpu-checks';

const EXAMPLE = 'examples/three-tier';
const NAMES = ['db-1', 'app-1', 'app-2', 'lb-1'];
const SERVER_PORT = 21_792;
const RELEASES_PORT = 21_793;

/** Four bare hosts, a server of releases, and a copy of the repository of examples/three-tier. */
export class ThreeTier implements AsyncDisposable {
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-three-tier-'));
  /** In the order of `NAMES`. */
  readonly hosts: TestHost[] = [];
  /** The parameters of the last release that was published. */
  release = { release: '', release_sha256: '', releases_url: '' };
  server!: HostsServer;
  readonly #cleanUps: (() => unknown)[] = [];
  #address = '';
  #variables: string[] = [];

  async boot(networkId: number): Promise<void> {
    cpSync(EXAMPLE, this.directory, { recursive: true });
    symlinkSync(resolve('examples/pipeline/deploy.sh'), join(this.directory, 'deploy.sh'));
    symlinkSync(resolve('scripts/opsbro.mjs'), join(this.directory, 'opsbro'));
    const network = this.#own(await openNetwork(networkId));
    this.#address = network.address;
    for (const name of NAMES) {
      const host = this.#own(await startHost({ network, name, kind: 'tiers', hasNode: false }));
      this.hosts.push(host);
      await sh(host, `echo '127.0.1.1 ${name}' >>/etc/hosts; : >/etc/resolv.conf`);
    }
    const releases = createServer(({ url = '' }, response) =>
      response.end(readFileSync(join(this.directory, url))),
    );
    await once(releases.listen(RELEASES_PORT, network.address), 'listening');
    this.#cleanUps.push(() => releases.close());
  }

  /** Builds a release, and selects it in the pack. */
  async publish(release: string): Promise<void> {
    const archive = join(this.directory, `orders-${release}.tar.gz`);
    await must('tar', '-czf', archive, '-C', this.directory, 'app');
    this.release = {
      release,
      release_sha256: createHash('sha256').update(readFileSync(archive)).digest('hex'),
      releases_url: `http://${this.#address}:${RELEASES_PORT}`,
    };
    for (const [name, value] of Object.entries(this.release))
      this.edit(new RegExp(`^(${name}:[^]*?default: )".*?"`, 'm'), `$1"${value}"`);
  }

  edit(from: RegExp | string, to: string, file = 'packs/orders/parameters.yaml'): void {
    const path = join(this.directory, file);
    writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
  }

  /** Starts the server, installs the agents, enables Raft and creates the pipeline's token. */
  async enrol(agentDirectory: string): Promise<void> {
    const options = { version: VERSION };
    this.server = this.#own(
      await startHostsServer(this.#address, agentDirectory, SERVER_PORT, options),
    );
    const { zones, enrolment, packs } = this.server.admin();
    const changes = Object.entries(WITHOUT_CPU_CHECKS).map(([path, content]) => ({
      path,
      text: JSON.stringify(content),
    }));
    await packs.push({ scope: 'global', base: 0, changes, reason: 'Ignore the CPU' });
    await zones.switchGossip({ name: 'default', isOn: true });
    const install = async (host: TestHost): Promise<void> => {
      const groups = host.name.split('-', 1);
      await sh(host, (await enrolment.create({ groups, allow: ['remediation'] })).oneLiner);
    };
    await Promise.all(this.hosts.map(install));
    await zones.switchRaft({ name: 'default', isOn: true });
    await this.onEach(`opsbro agent wait-initialized --timeout 300
      opsbro gossip wait-members --group app --count 2 --timeout 300`);
    await this.onEach('opsbro raft wait-leader --timeout 300');
    this.#variables = [
      `OPSBRO_URL=https://${this.#address}:${SERVER_PORT}`,
      `OPSBRO_PIN=${this.server.spkiPin}`,
      `OPSBRO_TOKEN=${await this.#createToken()}`,
    ];
  }

  /** Runs a script in the repository, with nothing but the token. */
  pipeline(script: string, input = ''): Promise<Ran> {
    const { directory } = this;
    const own = [`HOME=${directory}`, `PATH=${directory}:${process.env.PATH}`];
    const words = ['-i', '-C', directory, ...own, ...this.#variables, 'sh', '-ec', script];
    return run('env', words, input);
  }

  onEach(script: string): Promise<string[]> {
    return Promise.all(this.hosts.map((host) => sh(host, `set -e\n${script}`)));
  }

  /** The responses to one request for each backend, such as `app-1 1.0.0 0`. */
  async serving(): Promise<string[]> {
    const url = `http://${this.hosts[3].address}/`;
    const words = ['--silent', '--fail', '--noproxy', '*', '--max-time', '2', url, url];
    return (await run('curl', words)).output.split('\n').filter(Boolean).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cleanUp of this.#cleanUps.toReversed()) await cleanUp();
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #createToken(): Promise<string> {
    await this.server.database.prisma.user.create({ data: { ...admin, grants: ['enforce'] } });
    const { token } = await this.server.admin().tokens.create({
      ...{ name: 'pipeline', expiresInDays: 1, packs: ['orders'] },
      scopes: ['rules:deploy'],
    });
    return token;
  }

  #own<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#cleanUps.push(() => resource[Symbol.asyncDispose]());
    return resource;
  }
}
