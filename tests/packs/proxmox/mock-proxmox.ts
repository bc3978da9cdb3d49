import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import proxmox from '@/packs/proxmox/collectors/proxmox';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { hostWith } from '../../support/recorded-host';
import { makeCertificate, type TestCertificate } from '../../support/test-certificate';

type Entry = Record<string, unknown>;

export const [HOUR, DAY] = [3_600, 86_400];
export const SECRET = '11111111-2222-3333-4444-555555555555';

const VALID = { validFromMs: 0, validToMs: Date.UTC(2099, 0) };
export const certificateFor = (name: string, issuer?: TestCertificate) =>
  makeCertificate({ name, ...VALID, ...(issuer ? { issuer } : { isAuthority: true }) });
export const CLUSTER_CA = await certificateFor('Cluster CA');
const NODE_CERTIFICATE = await certificateFor('pve1', CLUSTER_CA);

/** The node pve1 of a cluster: its API over TLS, its files, the collector and the pack's checks. */
export class MockProxmox {
  readonly checks = new RunningChecks(shippedPack('proxmox'));
  #skippedSeconds = 0;
  bootSeconds = this.now - 30 * DAY;
  members: Entry[] = [
    { type: 'cluster', name: 'lab', quorate: 1 },
    { type: 'node', name: 'pve1', local: 1, online: 1 },
    { type: 'node', name: 'pve2', local: 0, online: 1 },
  ];
  nodeStatus = 'online';
  guests: Entry[] = [];
  storage: Entry[] = [];
  thinPools: Entry[] = [];
  replication: Entry[] = [];
  jobs: Entry[] = [];
  tasks: Entry[] = [];
  /** The backups that exist, as `pvesh` lists them. */
  volumes: Entry[] = [];
  /** Replaces the result of programs. */
  exit: Entry | Promise<Entry> | undefined;
  commands: string[] = [];
  deniedPaths: string[] = [];
  /** Replaces the response to paths that contain the key: an HTTP status, or the data. */
  responses: Record<string, unknown> = {};
  sendsStrings = false;
  files: Record<string, string | { error: string } | undefined> = {};
  requests: string[] = [];
  outcome: Entry = {};
  server = createServer(NODE_CERTIFICATE, (request, response) => {
    const url = new URL(request.url ?? '', 'https://pve1');
    const path = decodeURIComponent(url.pathname).replace('/api2/json', '');
    this.requests.push(path);
    const isValid = request.headers.authorization === `PVEAPIToken=opsbro@pve!monitoring=${SECRET}`;
    const data = isValid ? this.#respond(path, Object.fromEntries(url.searchParams)) : 401;
    response.statusCode = typeof data === 'number' ? data : 200;
    const encode = (_, value) =>
      this.sendsStrings && typeof value === 'number' ? String(value) : value;
    response.end(JSON.stringify({ data: typeof data === 'number' ? null : data }, encode));
  });
  #values: Entry = {};
  #parameters;
  readonly #memory = new CollectorMemory();

  static async start(parameters: Entry = {}): Promise<MockProxmox> {
    const pve = new MockProxmox();
    await once(pve.server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void pve.server.close());
    pve.configure({
      port: (pve.server.address() as AddressInfo).port,
      token: SECRET,
      ...parameters,
    });
    return pve;
  }

  get now(): number {
    return Math.floor(this.checks.clock.wallMs() / 1_000) + this.#skippedSeconds;
  }

  configure(values: Entry): void {
    this.#values = { ...this.#values, ...values };
    this.#parameters = packParameters('proxmox', this.#values);
  }

  /** Only stored state survives. */
  restartAgent(): void {
    this.configure({});
    this.checks.restart();
  }

  /** @param fields those of `/cluster/resources`, and `onboot`, `started` and `isHidden` */
  guest(vmid: number, fields: Entry = {}): Entry {
    const defaults = { type: 'qemu', node: 'pve1', name: 'web', status: 'running', template: 0 };
    const guest = { vmid, ...defaults, started: this.now - DAY, ...fields };
    this.guests.push(guest);
    return guest;
  }

  /** Adds a task that has just ended, unless its status is RUNNING. */
  task(type: string, id: number | string, fields: Entry = {}): Entry {
    const { node = 'pve1', starttime = this.now, status = 'OK' } = fields;
    const upid = `UPID:${node}:${this.tasks.length}:0:${starttime}:${type}:${id}:root@pam:`;
    const end = status === 'RUNNING' ? {} : { endtime: starttime };
    const task = { upid, type, id: String(id), node, starttime, status, ...end, ...fields };
    this.tasks.push(task);
    return task;
  }

  /** @param results by guest: `ok`, or the reason of its failure */
  backup(results: Record<number, string>, { to = 'pbs', ...fields }: Entry = {}): Entry {
    const ids = Object.keys(results);
    const time = new Date(1_000 * Number(fields.starttime ?? this.now)).toISOString().slice(0, 19);
    const archiveOf = (id) =>
      to === 'pbs'
        ? `vm/${id}/${time}Z`
        : `vzdump-qemu-${id}-${time.replaceAll(/[-:]/g, '_').replace('T', '-')}.vma.zst`;
    for (const id of ids.filter((one) => results[one] === 'ok'))
      this.volumes.push({ volid: `${to}:backup/${archiveOf(id)}`, vmid: Number(id) });
    const log = Object.entries(results).flatMap(([id, result]) => [
      `INFO: Starting Backup of VM ${id} (qemu)`,
      to === 'pbs'
        ? `INFO: creating Proxmox Backup Server archive '${archiveOf(id)}'`
        : `INFO: creating vzdump archive '/mnt/dump/${archiveOf(id)}'`,
      result === 'ok'
        ? `INFO: Finished Backup of VM ${id} (00:00:09)`
        : `ERROR: Backup of VM ${id} failed - ${result}`,
    ]);
    return this.task('vzdump', ids.length === 1 ? Number(ids[0]) : '', {
      status: Object.values(results).every((result) => result === 'ok') ? 'OK' : 'job errors',
      log: [`INFO: starting new backup job: vzdump --all 1 --storage ${to}`, ...log],
      ...fields,
    });
  }

  /** Advances the host's clock without running anything. */
  skip(seconds: number): void {
    this.#skippedSeconds += seconds;
  }

  /** Runs the collector and the checks every 30 seconds. @returns the changes of items */
  async run(times = 1): Promise<string[]> {
    const changes: string[] = [];
    for (let done = 0; done < times; done++) {
      await this.collect();
      changes.push(...(await this.checks.collect()));
    }
    return changes;
  }

  /** Collects before and after the grace period, then lets the checks confirm the result. */
  async settle(): Promise<string[]> {
    const first = await this.run();
    this.skip(300);
    await this.collect();
    return [...first, ...(await this.checks.collect(7))];
  }

  async collect(): Promise<Entry> {
    const host = hostWith(this.#files());
    host.wallMs = host.nowMs = () => 1_000 * this.now;
    host.run = async (words) => this.#run(words);
    const { signal } = new AbortController();
    const context = { host, parameters: this.#parameters, memory: this.#memory, signal };
    this.outcome = await proxmox.collect(context);
    this.checks.data = { proxmox: this.outcome.data ?? 'error' };
    return this.outcome;
  }

  states(check: string): Entry {
    return this.checks.states(`proxmox.${check}`);
  }

  #run(words: string[]) {
    this.commands.push(words.join(' '));
    const target = words[0] === 'pvesh' ? words[2].split('/')[4] : words.at(-1);
    const found = this.volumes.filter(({ volid }) => volid.startsWith(`${target}:`));
    const files = found.map(({ volid }) => `${volid.split('/').at(-1)}\n`).join('');
    const stdout = words[0] === 'pvesh' ? `${JSON.stringify(found)}\n` : files;
    return this.exit ?? { is: 'ended', code: 0, stdout, stderr: '' };
  }

  #files() {
    const ids = Object.fromEntries(this.guests.map(({ vmid, node }) => [vmid, { node }]));
    const files = {
      '/usr/bin/pveproxy': '',
      '/proc/7/comm': 'pveproxy\n',
      '/etc/pve/pve-root-ca.pem': CLUSTER_CA.cert,
      '/etc/pve/local/pve-ssl.pem': NODE_CERTIFICATE.cert,
      '/etc/pve/storage.cfg': this.storage
        .map(({ storage, node = 'pve1' }) => `dir: ${storage}\n\tnodes ${node}\n`)
        .join(''),
      '/etc/pve/.vmlist': JSON.stringify(this.guests.length > 0 ? { ids } : { version: 1 }),
      ...this.files,
    };
    return Object.fromEntries(Object.entries(files).filter(([, text]) => text !== undefined));
  }

  #respond(path: string, query: Record<string, string>): unknown {
    const replaced = Object.keys(this.responses).find((part) => path.includes(part));
    if (replaced !== undefined) return this.responses[replaced];
    if (path === '/cluster/tasks') return this.tasks.slice(-25).map(({ log, ...task }) => task);
    const [, , node, , id] = path.split('/');
    const { start = 0, limit = 50, since = 0, typefilter, starttime, schedule } = query;
    const page = (list) => list.slice(Number(start), Number(start) + Number(limit));
    // Jobs run at 02:00, weekly ones on Thursdays. Tests start on a Thursday at midnight.
    const period = schedule === 'weekly' ? 7 * DAY : DAY;
    const next = (Math.floor((Number(starttime) - 2 * HOUR) / period) + 1) * period + 2 * HOUR;
    const granted = this.deniedPaths.includes(query.path)
      ? {}
      : { 'Sys.Audit': 1, 'Pool.Audit': 0 };
    const tasks = this.tasks
      .filter((task) => task.node === node && task.starttime >= Number(since))
      .filter(({ type }) => type === (typefilter ?? type));
    const routes = {
      status: () => this.members,
      resources: () => this.#resources(),
      permissions: () => ({ [query.path]: granted }),
      backup: () => this.jobs,
      'schedule-analyze': () => (schedule === '2020-01-01' ? [] : [{ timestamp: next }]),
      lvmthin: () => this.thinPools,
      replication: () => this.replication,
      tasks: () => page(tasks.toReversed()).map(({ log, ...task }) => task),
      log: () => page(this.tasks.find(({ upid }) => upid === id).log ?? []).map((t) => ({ t })),
      config: () => ({ onboot: this.guests.find(({ vmid }) => vmid === Number(id)).onboot }),
    };
    return routes[path.split('/').at(-1)]?.() ?? 501;
  }

  #resources(): Entry[] {
    const uptime = this.now - this.bootSeconds;
    return [
      { type: 'node', node: 'pve1', status: this.nodeStatus, uptime },
      { type: 'sdn', sdn: 'localnetwork', status: 'ok' },
      ...this.guests
        .filter(({ isHidden }) => !isHidden)
        .map((one) => ({ ...one, uptime: one.status === 'stopped' ? 0 : this.now - one.started })),
      ...this.storage.map((one) => ({
        type: 'storage',
        node: 'pve1',
        status: 'available',
        ...one,
      })),
    ];
  }
}
