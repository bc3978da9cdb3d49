import { allowsUpgrades } from '@/agent/config/allows-upgrades';
import type { AgentConfig } from '@/agent/config/config';
import { isContainerAgent, unavailableInContainer } from '@/agent/platform/container';
import { messageOf } from '@/common/base/errors';
import type { PatchStatus } from '@/common/fleet/patch';
import { findUpdateManager } from './update-managers';

/** Why this host refuses each action of a patch run; empty where it is allowed. */
export function hostRefusals(
  config: AgentConfig,
  exists?: (path: string) => boolean,
): PatchStatus['refusals'] {
  if (isContainerAgent) {
    const patching = unavailableInContainer('Patching');
    return { install: patching, reboot: patching, upgrade: unavailableInContainer('Self-upgrade') };
  }
  const allow = (what: string, permission: string) =>
    `This host does not allow ${what}. Run "opsbro agent allow ${permission}" on it.`;
  const { allow: actions } = config.updates;
  return {
    install:
      unsupported(exists) || (actions.includes('install') ? '' : allow('updates', 'updates')),
    reboot: actions.includes('reboot') ? '' : allow('reboots', '--update-action reboot'),
    upgrade: allowsUpgrades(config) ? '' : allow('agent upgrades', '--upgrade-key KEY'),
  };
}

function unsupported(exists?: (path: string) => boolean): string {
  try {
    findUpdateManager(exists);
    return '';
  } catch (error) {
    return messageOf(error);
  }
}
