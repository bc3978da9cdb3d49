import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeFileAtomic } from '@/common/node/atomic-file';
import {
  type NodeSecret,
  type NodeSettings,
  nodeSettings,
} from '@/common/packs/parameters/node-settings';

/** @param directory the directory of deployed packs */
export function nodeSettingsPath(directory: string): string {
  return join(directory, 'node.json');
}

/** Undefined if the file is missing or damaged. The next connection writes it again. */
export function readNodeSettings(path: string): NodeSettings | undefined {
  try {
    return nodeSettings.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return undefined;
  }
}

/**
 * Replaces the file, which only the agent's user can read.
 * @returns what changed
 */
export function saveNodeSettings(
  path: string,
  received: NodeSettings,
): 'nothing' | 'identity' | 'secrets' {
  const before = readNodeSettings(path);
  const stored = before?.secrets ?? [];
  const secrets = received.secrets.flatMap((secret): NodeSecret[] => {
    if (!secret.keepsValue) return [secret];
    const kept = stored.filter(({ pack, name }) => pack === secret.pack && name === secret.name);
    return kept.length === 0 && secret.problem !== '' ? [secret] : kept;
  });
  const text = JSON.stringify({ ...received, secrets });
  if (text === JSON.stringify(before)) return 'nothing';
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileAtomic(path, text);
  return JSON.stringify(secrets) === JSON.stringify(stored) ? 'identity' : 'secrets';
}
