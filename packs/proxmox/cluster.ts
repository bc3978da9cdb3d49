import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { type Api, get, numeric, textual } from './api';
import { type Configured, readConfigured } from './cluster-files';

const optionalNumber = numeric.nullish().transform((value) => value ?? undefined);

const memberForm = z.object({
  type: z.string(),
  name: textual,
  local: optionalNumber,
  online: optionalNumber,
  quorate: optionalNumber,
});

const guestForm = z.object({
  type: z.enum(['qemu', 'lxc']),
  vmid: numeric,
  node: textual,
  /** For a VM, the run state of QEMU. Without data from pvestatd, `unknown`. */
  status: z.string().catch('unknown'),
  name: textual.nullish(),
  template: optionalNumber,
  uptime: optionalNumber,
  cpu: optionalNumber,
  mem: optionalNumber,
  lock: z.string().nullish(),
  hastate: z.string().nullish(),
  pool: textual.nullish(),
  tags: textual.nullish(),
});

const storageForm = z.object({
  type: z.literal('storage'),
  storage: textual,
  node: textual,
  status: z.string().catch('unknown'),
  plugintype: z.string().nullish(),
  shared: optionalNumber,
  disk: optionalNumber,
  maxdisk: optionalNumber,
});

const nodeForm = z.object({
  type: z.literal('node'),
  node: textual,
  status: z.string().catch('unknown'),
  uptime: optionalNumber,
});

const KNOWN_TYPES: readonly unknown[] = ['qemu', 'lxc', 'storage', 'node'];
const resourcesForm = z.preprocess(
  (list) =>
    Array.isArray(list) ? list.filter((entry) => KNOWN_TYPES.includes(Object(entry).type)) : list,
  z.array(z.discriminatedUnion('type', [guestForm, storageForm, nodeForm])),
);

export type Guest = z.output<typeof guestForm>;
export type Storage = z.output<typeof storageForm>;

/** The cluster as this host sees it. A single node is a cluster without quorum information. */
export interface Cluster {
  readonly nowSeconds: number;
  /** This host's name in Proxmox. */
  readonly node: string;
  /** Whether pvestatd has reported in the last five minutes. */
  readonly hasStatus: boolean;
  readonly bootSeconds: number;
  readonly quorum: { readonly name: string; readonly isQuorate: boolean } | undefined;
  readonly peers: readonly { readonly name: string; readonly isOnline: boolean }[];
  /** The guests and templates of all nodes. */
  readonly allGuests: readonly Guest[];
  /** This node's guests, without templates. */
  readonly guests: readonly Guest[];
  readonly storage: readonly Storage[];
  readonly configured: Configured;
  /** What this node has, but the token cannot see. */
  readonly hidden: { readonly guests: readonly number[]; readonly storage: readonly string[] };
}

export async function readCluster(api: Api, host: Host): Promise<Cluster> {
  const members = await get(api, '/cluster/status', z.array(memberForm));
  const node = members.find(({ type, local }) => type === 'node' && local === 1)?.name;
  if (node === undefined)
    throw new ServiceError('broken', '/cluster/status does not list this node');
  const resources = await get(api, '/cluster/resources', resourcesForm);
  const configured = await readConfigured(host, node);
  const nowSeconds = Math.floor(host.wallMs() / 1_000);
  const visible = resources.filter((entry) => 'vmid' in entry);
  const visibleIds = new Set(visible.map(({ vmid }) => vmid));
  const local = resources.filter((entry) => entry.node === node);
  const storage = local.filter((entry) => entry.type === 'storage');
  const self = local.find((entry) => entry.type === 'node');
  // Without corosync, a node lists itself as offline although pvestatd works.
  const hasAnyStatus = local.some((entry) => entry !== self && entry.status !== 'unknown');
  const cluster = members.find(({ type }) => type === 'cluster');
  return {
    nowSeconds,
    node,
    hasStatus: self?.status === 'online' || (self?.status === 'offline' && hasAnyStatus),
    bootSeconds: self?.uptime === undefined ? 0 : nowSeconds - self.uptime,
    quorum: cluster && { name: cluster.name, isQuorate: cluster.quorate === 1 },
    peers: members
      .filter(({ type, name }) => type === 'node' && name !== node)
      .map(({ name, online }) => ({ name, isOnline: online === 1 })),
    allGuests: visible,
    guests: visible.filter((guest) => guest.node === node && guest.template !== 1),
    storage,
    configured,
    hidden: {
      guests: [...configured.guests]
        .filter(([vmid, owner]) => owner === node && !visibleIds.has(vmid))
        .map(([vmid]) => vmid),
      storage: configured.storage.filter((name) => storage.every((one) => one.storage !== name)),
    },
  };
}

/** `VM 100` or `CT 101`, which survives a change of name. */
export function guestId({ type, vmid }: Guest): string {
  return `${type === 'qemu' ? 'VM' : 'CT'} ${vmid}`;
}

/** `VM 100 (web)` */
export function guestTitle(guest: Guest): string {
  return guest.name ? `${guestId(guest)} (${guest.name})` : guestId(guest);
}

export function hasTag({ tags }: Guest, wanted: readonly string[]): boolean {
  const own = (tags ?? '').toLowerCase().split(/[;,\s]+/);
  return wanted.some((tag) => tag !== '' && own.includes(tag.toLowerCase()));
}
