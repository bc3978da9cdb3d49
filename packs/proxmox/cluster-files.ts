// /etc/pve is a FUSE file system that can hang, so it is never read synchronously.
import { z } from 'zod';
import { type Host, HostFileError } from '@/agent/collectors/host';
import { ServiceError } from '@/agent/collectors/network/service-error';
import type { PinnedTrust } from '@/agent/collectors/network/tls-pool';
import { parseJson } from '@/common/base/json';

const CA_FILE = '/etc/pve/pve-root-ca.pem';
const CERTIFICATE_FILES = ['/etc/pve/local/pve-ssl.pem', '/etc/pve/local/pveproxy-ssl.pem'];

/** What exists according to the cluster file system, regardless of the token's permissions. */
export interface Configured {
  /** The node of each guest, by ID. */
  readonly guests: ReadonlyMap<number, string>;
  /** The enabled storage of this node. */
  readonly storage: readonly string[];
  readonly isCluster: boolean;
  /** The storage or directory of backup jobs that name none. */
  readonly backupDefault: string;
}

/** Trusts the cluster's CA and this host's own certificates, which may be for any name. */
export async function readTrust(host: Host): Promise<PinnedTrust> {
  const ca = await readFile(host, CA_FILE);
  if (ca === undefined)
    throw new ServiceError('broken', `${CA_FILE} is missing; check the service pve-cluster`);
  const pinned: string[] = [];
  for (const path of CERTIFICATE_FILES) {
    const chain = (await readFile(host, path)) ?? '';
    const leaf = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.exec(chain)?.[0];
    if (leaf !== undefined) pinned.push(leaf);
  }
  return { ca, pinned };
}

const guestList = z.object({
  ids: z.record(z.string(), z.object({ node: z.string() })).default({}),
});

export async function readConfigured(host: Host, node: string): Promise<Configured> {
  const list = guestList.safeParse(parseJson((await readFile(host, '/etc/pve/.vmlist')) ?? ''));
  if (!list.success)
    throw new ServiceError('broken', 'cannot read /etc/pve/.vmlist; check the service pve-cluster');
  return {
    guests: new Map(Object.entries(list.data.ids).map(([id, guest]) => [Number(id), guest.node])),
    storage: enabledStorage((await readFile(host, '/etc/pve/storage.cfg')) ?? '', node),
    isCluster: (await readFile(host, '/etc/pve/corosync.conf')) !== undefined,
    backupDefault: backupDefault((await readFile(host, '/etc/vzdump.conf')) ?? ''),
  };
}

function backupDefault(config: string): string {
  const last = [...config.matchAll(/^(?:storage|dumpdir):[ \t]*(.*\S)/gm)].at(-1);
  return last?.[1] ?? 'local';
}

function enabledStorage(config: string, node: string): string[] {
  return config.split(/^(?=[\w-]+:)/m).flatMap((section) => {
    const name = /^[\w-]+:[ \t]*(\S+)/.exec(section)?.[1];
    const nodes = /^[ \t]+nodes[ \t]+(.+)/m.exec(section)?.[1]?.split(/[\s,;]+/) ?? [node];
    const isDisabled = /^[ \t]+disable(?:[ \t]+(?:1|yes|on|true))?[ \t]*$/im.test(section);
    return name === undefined || isDisabled || !nodes.includes(node) ? [] : [name];
  });
}

/** @returns `undefined` if the file does not exist */
async function readFile(host: Host, path: string): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  try {
    for await (const chunk of host.stream(path)) chunks.push(Buffer.from(chunk));
  } catch (error) {
    if (!(error instanceof HostFileError)) throw error;
    const { code } = Object(error.cause) as { code?: unknown };
    if (code === 'ENOENT') return undefined;
    throw new ServiceError(code === 'EACCES' ? 'denied' : 'broken', error.message);
  }
  return Buffer.concat(chunks).toString();
}
