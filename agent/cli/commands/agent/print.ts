import { hostname } from 'node:os';
import { z } from 'zod';
import { socketPath } from '@/agent/api/local/socket-path';
import type { AgentConfig } from '@/agent/config/config';
import { configLayers, loadConfig } from '@/agent/config/load-config';
import { parseSocketAddress } from '@/agent/config/socket-address';
import { version } from '@/agent/platform/version';
import { systemMachine } from '@/common/node/machine';
import { agentFlags } from '../../agent-flags';
import { defineCommand } from '../../define-command';
import { requireServiceData } from '../../service/data-mount';

/** Values available from the configuration, without a running agent. */
const THINGS = {
  id: async (config) => (await identity(config)).nodeId,
  'public-key': async (config) =>
    Buffer.from((await identity(config)).publicKey).toString('base64'),
  name: async ({ name }) => name || hostname(),
  hostname: async () => hostname(),
  'data-directory': async ({ dataDirectory }) => dataDirectory,
  'packs-directory': async ({ packsDirectory }) => packsDirectory,
  socket: async ({ dataDirectory }) => socketPath(dataDirectory),
  server: async ({ server }) => server,
  version: async () => version,
} as const satisfies Record<string, (config: AgentConfig) => Promise<string>>;

/** These need a running agent. */
const ADDRESSES = ['local-addr', 'public-addr'] as const;

const names = [...(Object.keys(THINGS) as (keyof typeof THINGS)[]), ...ADDRESSES];

export default defineCommand({
  path: 'agent print',
  summary: 'Print one value, for scripts: id, public-key, data-directory …; --help lists them.',
  options: {},
  arguments: {
    what: z.enum(names, `expected one of ${names.join(', ')}`).describe(names.join(', ')),
  },
  async run({
    options,
    arguments: { what },
    environment,
    currentDirectory,
    packsDirectory,
    agent,
    out,
  }) {
    if (what === 'local-addr' || what === 'public-addr') {
      const client = await agent();
      const { id, address } = await client.cluster();
      const [advertised = ''] = (await client.member(id)).metadata.addresses;
      const isWildcard = /^(?:0\.0\.0\.0|\[::\]):/.test(address);
      const chosen = what === 'local-addr' && !isWildcard ? address : advertised;
      out.line(parseSocketAddress(chosen)?.host ?? chosen);
      return 0;
    }
    const flags = agentFlags({ environment, currentDirectory, options });
    const inputs = { environment, flags, currentDirectory, packsDirectory };
    const config = loadConfig(inputs);
    for (const warning of configLayers(inputs).warnings) out.error(`Warning: ${warning}`);
    out.line(await THINGS[what](config));
    return 0;
  },
});

/** Creates the node's key if needed, so that it can be enrolled before its first start. */
async function identity(config: AgentConfig) {
  requireServiceData(systemMachine(), config);
  const { openIdentity } = await import('@/agent/cluster/identity');
  return openIdentity(config.dataDirectory);
}
