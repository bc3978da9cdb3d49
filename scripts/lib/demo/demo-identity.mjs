import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * A demo agent's public key. If missing, it is created as the agent would create it, but without
 * spawning a process.
 * @param {string} directory its data directory
 * @returns {string} 32 bytes in base64
 */
export function demoPublicKey(directory) {
  const identity = join(directory, 'identity');
  const path = join(identity, 'agent.key');
  mkdirSync(identity, { recursive: true, mode: 0o700 });
  const { x = '' } = createPublicKey(readKey(path) ?? makeKey(path)).export({ format: 'jwk' });
  return Buffer.from(x, 'base64url').toString('base64');
}

/** @param {string} path */
function readKey(path) {
  try {
    return createPrivateKey(readFileSync(path));
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** @param {string} path */
function makeKey(path) {
  const { privateKey } = generateKeyPairSync('ed25519');
  const pem = privateKey.export({ format: 'pem', type: 'pkcs8' });
  writeFileSync(path, pem, { mode: 0o600, flag: 'wx' });
  // Re-import the generated key; see `newPrivateKey` in common/node/ed25519.ts.
  return createPrivateKey(pem);
}
