import type { ModuleConfig } from './module-settings';

/** Whether the host's owner trusts a key for agent upgrades. */
export function allowsUpgrades({ upgrades }: Pick<ModuleConfig, 'upgrades'>): boolean {
  return upgrades.keys.length > 0;
}
