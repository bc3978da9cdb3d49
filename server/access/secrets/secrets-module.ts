import type { Clock } from '@/common/base/clock';
import type { Database } from '@/server/db/database';
import { openSecretCipher, type SecretCipher } from './secret-cipher';
import { createSecretStore, hasEncryptedRows, type SecretStore } from './secret-store';

interface SecretsModuleDeps {
  readonly database: Database;
  readonly clock: Clock;
  /** The server's data directory. */
  readonly directory: string;
}

/** Opens encryption at rest, creating the key on first start. */
export async function openSecretsModule({
  database,
  clock,
  directory,
}: SecretsModuleDeps): Promise<{ cipher: SecretCipher; secrets: SecretStore }> {
  const cipher = openSecretCipher(directory);
  if (!(await hasEncryptedRows(database))) cipher.makeKey();
  return { cipher, secrets: createSecretStore(cipher, clock) };
}
