import { readKeyFileIfSound } from '@/agent/cluster/transport/key-file';
import type { AgentConfig } from '@/agent/config/config';
import { valueAt } from '@/agent/config/setting-tree';
import { readServerFile } from '@/agent/uplink/server-file';
import { HOST_PERMISSIONS, UPGRADE_KEYS } from '@/common/fleet/host-permissions';
import type { Output } from '../output';
import { effectiveAllowlist } from '../service/configure-service';

/** Prints what the host's files allow, and whose requests the node accepts. */
export async function showPermissions(
  config: AgentConfig,
  { zone, json }: { readonly zone: string; readonly json: boolean },
  out: Output,
): Promise<void> {
  const files = { config, allowlist: effectiveAllowlist({ line: (text = '') => out.error(text) }) };
  const all = { ...HOST_PERMISSIONS, upgrades: { file: 'config', lists: [UPGRADE_KEYS] } } as const;
  const permissions = Object.entries(all).flatMap(([permission, { file, lists }]) =>
    lists.map(({ key }) => ({
      permission,
      setting: key,
      allowed: valueAt(files[file], key.split('.')) as readonly string[],
    })),
  );
  const master = readKeyFileIfSound(config.dataDirectory, zone)?.masterKey;
  const masterPublicKey = master === undefined ? null : Buffer.from(master).toString('base64');
  const joined = config.server || (readServerFile(config.dataDirectory)?.server ?? null);
  const server = config.answers === 'all' ? joined : null;
  if (json) return out.json({ permissions, server, masterPublicKey });
  await out.table({
    columns: [{ title: 'permission' }, { title: 'setting' }, { title: 'allowed' }],
    rows: permissions.flatMap(({ permission, setting, allowed }) =>
      (allowed.length > 0 ? allowed : ['none']).map((entry) => [permission, setting, entry]),
    ),
  });
  if (server !== null) out.line(`Accepts requests from the server ${server}.`);
  if (masterPublicKey !== null)
    out.line(`Accepts requests signed with the master key ${masterPublicKey}.`);
  if (server !== joined) {
    out.line(
      `The server cannot read logs or run commands, because answers is ${config.answers}. To change that, run "opsbro agent parameters set answers all" and restart the agent.`,
    );
  } else if (server === null && masterPublicKey === null) {
    out.line('Remote requests need a server or --master-public-key.');
  }
}
