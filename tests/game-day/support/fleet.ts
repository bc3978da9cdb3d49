import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inject } from 'vitest';
import { callServer } from '@/tests/package/support/call-server';
import type { RootKind } from '../../hosts/support/debian-root';
import { sh, startHost, type TestHost } from '../../hosts/support/host';
import { openNetwork } from '../../hosts/support/network';
import { must } from '../../hosts/support/run';
import { copyAgentPackages, serverLayer } from '../../package/support/built-packages';
import { temporaryDirectory } from '../../package/support/commands';
import type { Action, Fault } from './fault';
import { type Notified, startWebhook } from './webhook';

/** How each host gets its agent. */
const INSTALLATIONS = {
  h1: 'server',
  h2: 'deb',
  h3: 'command',
  h4: 'deb',
  h5: 'command',
  routine: 'deb',
} as const;

export type HostName = keyof typeof INSTALLATIONS;
export type HostSetUp = Pick<Fault, 'host' | 'disk' | 'prepare' | 'configure'> & {
  /** Default: `services`. */
  readonly kind?: RootKind;
  /** Whether apt's lists have their real size. */
  readonly hasFullPackageLists?: true;
};

function kindOf(setUps: readonly HostSetUp[]): RootKind {
  return setUps.find(({ kind }) => kind)?.kind ?? 'services';
}

interface Builds {
  /** The directory of everything built from this checkout. */
  readonly packages: string;
  readonly tarball: string;
}

/** Only the server's host has Node.js and the installed server. */
async function optionsOf(name: HostName, { packages, tarball }: Builds) {
  if (name !== 'h1') return { hasNode: false };
  const layer = await serverLayer(packages, tarball);
  return { layer, hasNode: true };
}

/** Tries for five minutes. Unlike `vi.waitFor`, it also works in a benchmark. */
async function retry(work: () => Promise<unknown>, attemptsLeft = 60): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (attemptsLeft === 0) throw error;
    await sleep(5_000);
    await retry(work, attemptsLeft - 1);
  }
}

const NETWORK_ID = Number(process.env.OPSBRO_GAME_DAY_NETWORK ?? 247);

/** Debian hosts with nginx, Redis, PostgreSQL, cron and sshd, installed as the manual describes. */
export class Fleet {
  /** Everything that the webhook has received. */
  changes: readonly Notified[] = [];
  readonly #hosts = new Map<HostName, TestHost>();
  readonly #cleanUps: (() => PromiseLike<unknown>)[] = [];
  readonly #builds: Builds;

  /** @param builds Default: those of the suite's global set-up */
  constructor(builds: Builds = { packages: inject('packages'), tarball: inject('tarball') }) {
    this.#builds = builds;
  }

  /** Starts the server's host and those that the set-ups name. */
  async start(
    setUps: readonly HostSetUp[],
    logPath: string,
    networkId = NETWORK_ID,
  ): Promise<void> {
    const network = this.#own(await openNetwork(networkId));
    const webhook = this.#own(await startWebhook(network.address, logPath));
    this.changes = webhook.changes;
    for (const name of new Set<HostName>(['h1', ...setUps.map(({ host }) => host)])) {
      const own = setUps.filter(({ host }) => host === name);
      const disks = own.flatMap(({ disk }) => disk ?? []);
      const devices = await Promise.all(disks.map(() => this.#createDisk()));
      const hasFullPackageLists = own.some((each) => each.hasFullPackageLists);
      const extras = { ...(await optionsOf(name, this.#builds)), hasFullPackageLists };
      const host = await startHost({ network, name, kind: kindOf(own), devices, ...extras });
      this.#hosts.set(name, this.#own(host));
      await this.act(name, `echo '127.0.1.1 ${name}' >>/etc/hosts; : >/etc/resolv.conf`);
      for (const [at, { path, inFstab }] of disks.entries()) {
        await this.act(name, `mkdir ${path}; mount ${devices[at]} ${path}`);
        if (inFstab)
          await this.act(name, `echo '${devices[at]} ${path} ext4 defaults' >>/etc/fstab`);
      }
      for (const { prepare } of own) await this.act(name, prepare);
      if (name === 'h1') await this.#installServer(webhook.url);
      await this.#installAgent(name);
    }
    for (const { host, configure } of setUps) await this.act(host, configure);
    for (const name of this.#hosts.keys())
      await this.act(name, 'opsbro agent wait-initialized --timeout 300');
  }

  async stop(): Promise<void> {
    for (const cleanUp of this.#cleanUps.toReversed()) await cleanUp();
  }

  host(name: HostName): TestHost {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`Host ${name} was not started.`);
    return host;
  }

  async act(name: HostName, action: Action | undefined): Promise<void> {
    if (typeof action === 'string') await sh(this.host(name), `set -e\n${action}`);
    else await action?.(this);
  }

  /** The result of `opsbro server call`, without the cost of its process. */
  call(procedure: string, input?: object) {
    return callServer(join(this.host('h1').root, 'var/lib/opsbro-server'), procedure, input);
  }

  async #installServer(address: string): Promise<void> {
    await this.act(
      'h1',
      `opsbro server service-install --host 0.0.0.0
      echo correct horse battery | opsbro server users create-admin admin@example.org`,
    );
    await this.call('zones.switchGossip', { name: 'default', isOn: true });
    await this.call('channels.save', {
      name: 'ops',
      kind: 'webhook',
      values: { address },
      terms: {},
    });
  }

  async #installAgent(name: HostName): Promise<void> {
    const { oneLiner, joinString } = await this.call('enrolment.create', {});
    if (INSTALLATIONS[name] === 'deb') {
      await copyAgentPackages(this.#builds.packages, this.host(name).root);
      await this.act(name, 'dpkg -i /srv/opsbro-agent*.deb');
      await this.act(
        name,
        `echo '${joinString}' | opsbro agent join; opsbro agent service-install --wait 2m`,
      );
    } else await this.act(name, oneLiner);
    if (name === 'h1') await this.#disableSharedChecks();
  }

  /** All hosts share this machine's CPUs, clock and kernel. The server knows a check once an agent has reported it. */
  async #disableSharedChecks(): Promise<void> {
    for (const check of [
      'linux.cpu',
      'linux.load-average',
      'linux.clock-sync',
      'linux.oom-kills',
    ]) {
      const edit = { check, scope: {}, enabled: false };
      await retry(() => this.call('packs.setThresholds', edit));
    }
  }

  async #createDisk(): Promise<string> {
    const directory = temporaryDirectory();
    const image = join(directory, 'disk');
    await must('mkfs.ext4', '-q', '-N', '512', image, '32M');
    const device = (await must('losetup', '--find', '--show', image)).trim();
    rmSync(directory, { recursive: true });
    this.#cleanUps.push(() => must('losetup', '--detach', device));
    return device;
  }

  #own<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#cleanUps.push(() => resource[Symbol.asyncDispose]());
    return resource;
  }
}
