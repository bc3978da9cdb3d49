import { unavailableInContainer } from '@/agent/platform/container';
import type { AgentConfig } from './config';

/** Removes the permissions that an agent in a container cannot use, with a warning for each. */
export function containerConfig(given: AgentConfig): { config: AgentConfig; warnings: string[] } {
  const { exec, updates, upgrades, plugins } = given;
  const lists = {
    'exec.allow': exec.allow,
    'updates.allow': updates.allow,
    'upgrades.keys': upgrades.keys,
    'plugins.privileged': plugins.privileged,
  };
  return {
    config: {
      ...given,
      exec: { ...exec, allow: [] },
      updates: { ...updates, allow: [] },
      upgrades: { ...upgrades, keys: [] },
      plugins: { ...plugins, privileged: [] },
    },
    warnings: Object.entries(lists)
      .filter(([, entries]) => entries.length > 0)
      .map(([key]) => unavailableInContainer(`The setting ${key}`)),
  };
}
