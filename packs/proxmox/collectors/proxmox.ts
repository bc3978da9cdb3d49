import {
  type CollectContext,
  type CollectorParameters,
  defineCollector,
  missingConfiguration,
  notEligible,
} from '@/agent/collectors/define-collector';
import { addressText } from '@/agent/collectors/network/service-address';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { openTlsPool } from '@/agent/collectors/network/tls-pool';
import { LIMITED, notQueried, queryService } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { AccessDeniedError } from '../api';
import { readTrust } from '../cluster-files';
import type { Item } from '../item';
import { NodeReader } from '../node-reader';
import { proxmoxData } from '../proxmox-data';

const PROGRAM = '/usr/bin/pveproxy';
const TOKEN_FIX = `Create a token once per cluster: pveum user add opsbro@pve; pveum acl modify / --users opsbro@pve --roles PVEAuditor; pveum user token add opsbro@pve monitoring --privsep 0. It prints the secret. ${setSecretFix('proxmox', 'token')}`;

const items = (help: string) => fact<Item[]>(`${help}: name, state and text.`);

/** Source: the API of this host's pveproxy, and /etc/pve. */
export default defineCollector({
  name: 'proxmox',
  summary: 'Proxmox VE guests, storage, quorum, replication and backups of this host.',
  intervalMs: 30_000,
  timeoutMs: 29_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    latency_ms: optional(gauge('ms', 'Time to read the cluster status and resources.')),
    node: optional(fact('Name of this host in Proxmox.')),
    cluster: optional(fact('Cluster name.')),
    guest_count: optional(gauge('count', 'Guests on this host, without templates.')),
    running: optional(gauge('count', 'Running guests on this host.')),
    guests: optional(
      each(
        'guest',
        group({
          cpu_percent: optional(gauge('percent', "Usage of the guest's virtual CPUs.")),
          memory_used: optional(gauge('bytes', 'Memory in use, which can include cache.')),
        }),
      ),
    ),
    storage: optional(
      each(
        'storage',
        group({
          used: optional(gauge('bytes', 'Space in use.')),
          size: optional(gauge('bytes', 'Total space.')),
          used_percent: optional(gauge('percent', 'Percentage of the space in use.')),
        }),
      ),
    ),
    thin_pools: optional(
      each(
        'pool',
        group({
          data_percent: optional(gauge('percent', 'Percentage of the data space in use.')),
          metadata_percent: optional(gauge('percent', 'Percentage of the metadata space in use.')),
        }),
      ),
    ),
    findings: optional(
      group({
        guests: items('Guests that should run'),
        storage: items('Enabled storage'),
        thin_pools: items('LVM thin pools'),
        quorum: items('Quorum and the other nodes'),
        replication: items('Replication jobs'),
        backups: items('Backup results'),
        backup_age: items('Last backup of each guest in a job'),
        backup_coverage: items('Whether each guest is in a backup job'),
      }),
    ),
    incomplete: optional(fact<string[]>('Lists of findings that could not be read in full.')),
  },
  async collect(context) {
    const { host, parameters } = context;
    if (!host.exists(PROGRAM)) return notEligible(`Proxmox VE not found: ${PROGRAM} is missing`);
    const address = { host: parameters.text('host'), port: parameters.whole('port') };
    return await queryService(context, {
      watch,
      address,
      isConfigured: watch.runsOnHost(host),
      permissionFix: 'Run the agent as root, so that it can read /etc/pve.',
      limitMs: 10_000,
      ask: (signal) => ask(context, `https://${addressText(address)}`, signal),
    });
  },
});

const watch = new ServiceWatch({
  pack: 'proxmox',
  name: 'Proxmox VE',
  programs: ['pveproxy'],
});

/** A change of parameters discards what was cached. */
const readers = new WeakMap<CollectorParameters, NodeReader>();

async function ask(context: CollectContext, origin: string, signal: AbortSignal) {
  const { host, parameters } = context;
  const secret = parameters.text('token').trim();
  if (secret === '') {
    if (!watch.runsNow(host)) throw new ServiceError('absent', 'pveproxy is not running');
    return missingConfiguration('no Proxmox API token is set', TOKEN_FIX);
  }
  const token = fullToken(secret, parameters.text('token_id').trim());
  if (!/^[!-~]+@[\w.-]+![\w.-]+=[\w-]+$/.test(token)) {
    const reason =
      'the Proxmox API token is malformed: expected its secret, or USER@REALM!NAME=SECRET';
    return missingConfiguration(reason, TOKEN_FIX);
  }
  const reader = readers.get(parameters) ?? new NodeReader();
  readers.set(parameters, reader);
  const pool = await openTlsPool(await readTrust(host));
  try {
    const api = { origin, token, signal, pool };
    const data = proxmoxData(await reader.read(api, context), parameters);
    return { kind: 'data', data } as const;
  } catch (error) {
    if (error instanceof AccessDeniedError) {
      const fix = `The token's user needs the role PVEAuditor on /, and so does a token with privilege separation. ${TOKEN_FIX}`;
      return missingConfiguration(error.message, fix);
    }
    if (!(error instanceof ServiceError) || error.kind !== 'untrusted') throw error;
    const fix =
      'pveproxy must serve a certificate from /etc/pve/local. After replacing one, run: systemctl restart pveproxy';
    return notQueried(error.message, fix);
  } finally {
    pool.destroy();
  }
}

function fullToken(secret: string, id: string): string {
  return secret.includes('=') ? secret.replace(/^PVEAPIToken[= ]/, '') : `${id}=${secret}`;
}
