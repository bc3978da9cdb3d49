import type { NodeSecret } from '@/common/packs/parameters/node-settings';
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
    needed.map(async ({ secret, problem, isNeeded }): Promise<NodeSecret> => {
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
      if (revealed.status === 'ok') return { ...unsent, value: revealed.value, keepsValue: false };
      // After a concurrent change, another update follows.
      if (revealed.status !== 'unreadable') return unsent;
      return {
        ...unsent,
        problem: `The server cannot decrypt ${pack}.${name}. ${revealed.reason}`,
      };
    }),
  );
}
