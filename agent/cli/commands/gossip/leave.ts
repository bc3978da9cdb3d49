import { z } from 'zod';
import type { LocalClient } from '@/agent/api/local/local-client';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';

export default defineCommand({
  path: 'gossip leave',
  summary: 'Leave the cluster gracefully, or remove another node.',
  options: {
    masterKey: z
      .string()
      .optional()
      .describe('Zone master key file, required to remove another node.'),
    json: jsonOption,
  },
  arguments: {
    node: z
      .string()
      .optional()
      .describe('Node ID, name, host name or ADDRESS:PORT. Default: this node.'),
  },
  async run({ options, arguments: { node }, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const { id: selfId } = await client.cluster();
      const { metadata } = await client.member(node ?? selfId);
      if (metadata.id === selfId) await client.leaveCluster();
      else await expel(client, metadata, options.masterKey);
      if (options.json) out.json({ id: metadata.id, name: metadata.name, state: 'left' });
      else out.line(`${metadata.name} has left the zone ${metadata.zone}.`);
      return 0;
    });
  },
});

interface Expelled {
  readonly id: string;
  readonly name: string;
  readonly incarnation: number;
}

async function expel(
  client: LocalClient,
  { id, name, incarnation }: Expelled,
  path: string | undefined,
): Promise<void> {
  const { readMasterKey } = await import('@/agent/cluster/master-key');
  const { signLeftByMaster } = await import('@/agent/cluster/gossip/member-signature');
  const { signature } = signLeftByMaster(id, incarnation, readMasterKey(path, name));
  await client.expelMember(id, {
    incarnation,
    signature: Buffer.from(signature).toString('base64'),
  });
}
