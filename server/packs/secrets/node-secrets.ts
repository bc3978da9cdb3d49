import type { NodeSecret } from '@/common/packs/parameters/node-settings';
import { BINARY_MARK } from '@/common/packs/parameters/pack-secret';
import type { SecretStore } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import { type SecretAssignment, withNeed } from './secret-assignment';

/** Decrypts the secrets that a node needs and may have. */
export async function revealNodeSecrets(
  sql: Sql,
  secrets: SecretStore,
  assignments: readonly SecretAssignment[],
): Promise<NodeSecret[]> {
  const needed = (await withNeed(sql, assignments)).filter(({ isNeeded }) => isNeeded !== false);
  return Promise.all(
    needed.map(async ({ node, secret, problem, isNeeded }): Promise<NodeSecret> => {
      const { pack, name, scope, destinations } = secret;
      const unsent = {
        pack,
        name,
        scope,
        destinations,
        value: null,
        problem: '',
        keepsValue: true,
      };
      if (isNeeded === null) return unsent;
      if (problem !== '') return { ...unsent, problem, keepsValue: false };
      const revealed = await secrets.reveal(sql, secret);
      if (revealed.status === 'ok')
        return withValue(unsent, revealed.value, node.writesBinarySecrets);
      // After a concurrent change, another update follows.
      if (revealed.status !== 'unreadable') return unsent;
      return {
        ...unsent,
        problem: `The server cannot decrypt ${pack}.${name}. ${revealed.reason}`,
      };
    }),
  );
}

/** An older agent would write a binary secret's Base64 text. */
function withValue(unsent: NodeSecret, value: string, writesBinary: boolean): NodeSecret {
  if (writesBinary || !value.startsWith(BINARY_MARK))
    return { ...unsent, value, keepsValue: false };
  const problem = `The agent is too old for the binary secret ${unsent.pack}.${unsent.name}. Upgrade the agent.`;
  return { ...unsent, problem, keepsValue: false };
}
