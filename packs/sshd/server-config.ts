import type { Host } from '@/agent/collectors/host';
import {
  readSshdConfig,
  SSHD_CONFIG,
  type SshdConfig,
} from '@/agent/collectors/service/sshd-config';

/**
 * The effective settings outside conditional Match blocks.
 * @returns `undefined` when the main file is missing or unreadable.
 */
export async function readServerConfig(host: Host): Promise<SshdConfig | undefined> {
  if (host.tryText(SSHD_CONFIG) === undefined) return undefined;
  const { settings, isComplete } = await readSshdConfig({
    read: async (path) => ({ path, text: host.exists(path) ? host.tryText(path) : '' }),
    names: async (directory) => host.list(directory),
  });
  return { settings: settings.filter(({ scope }) => scope !== 'conditional'), isComplete };
}
