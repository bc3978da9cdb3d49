import { chmodSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The settings that only affect how the dashboard is reached. */
const KEPT_VARIABLES =
  /^OPSBRO_(NAMES|ORIGIN|TRUSTED_PROXY|TLS_CERT|TLS_KEY|LOG_LEVEL|INSTALLATION)$/;

/**
 * Separates the demo from a real installation, whose database, backups and outputs the environment
 * may name. A temporary directory is deleted when the process exits.
 * @param {string} data empty for a temporary directory
 * @returns {string} the data directory
 */
export function isolateDemo(data) {
  for (const name of Object.keys(process.env))
    if (/^(OPSBRO_|DATABASE_URL$)/.test(name) && !KEPT_VARIABLES.test(name))
      delete process.env[name];
  if (data !== '') return data;
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'opsbro-demo-')));
  // Agents show diffs only of files that all users can read. Their own directories stay private.
  chmodSync(directory, 0o711);
  process.on('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  return directory;
}
