import type { Sql } from '@/server/db/database';
import type { DraftChanges } from '../parameter-queries';
import { findWithheldSecrets, type SecretAssignment } from './secret-assignment';

const NAMED_MAX = 5;

/** One warning for each secret that nodes would stop receiving after a deployment. */
export async function findSecretWarnings(sql: Sql, draft: DraftChanges): Promise<string[]> {
  const after = await findWithheldSecrets(sql, draft);
  if (after.length === 0) return [];
  const before = new Set((await findWithheldSecrets(sql)).map(keyOf));
  const added = after.filter((one) => !before.has(keyOf(one)));
  return [...new Set(added.map(nameOf))].map((name) => {
    const nodes = added.filter((one) => nameOf(one) === name).map(({ node }) => node.name);
    const more = nodes.length > NAMED_MAX ? ` and ${nodes.length - NAMED_MAX} more` : '';
    return `This changes the target of the secret ${name}. It will be withheld from ${nodes.slice(0, NAMED_MAX).join(', ')}${more} unless you enter it again.`;
  });
}

function nameOf({ secret }: SecretAssignment): string {
  return `${secret.pack}.${secret.name}`;
}

function keyOf(assignment: SecretAssignment): string {
  return `${assignment.node.id} ${nameOf(assignment)}`;
}
