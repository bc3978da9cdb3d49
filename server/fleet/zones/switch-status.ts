import { grouped } from '@/common/base/grouped';
import {
  EXCEPTION_REASONS,
  type ExceptionReason,
  type SwitchStatus,
  type ZoneModule,
} from '@/common/fleet/zone';
import type { ModuleApplied } from '@/common/protocol/zone-config';
import type { ZoneAgent } from './zone-agent-queries';

type Switch = 'gossip' | ZoneModule;

const NODES_SHOWN_MAX = 8;

/** @param agents those of one zone */
export function switchStatus(
  name: Switch,
  isOn: boolean,
  agents: readonly ZoneAgent[],
): SwitchStatus {
  const byReason = grouped(agents, (agent) => exceptionOf(agent, name, isOn));
  const exceptions = EXCEPTION_REASONS.flatMap((reason) => {
    const affected = byReason.get(reason) ?? [];
    const nodes = affected.slice(0, NODES_SHOWN_MAX).map((agent) => ({
      id: agent.id,
      name: agent.name,
      error: reason === 'failed' ? (agent.applied?.[name].error ?? '') : '',
    }));
    return affected.length === 0 ? [] : [{ reason, count: affected.length, nodes }];
  });
  return { running: agents.filter((agent) => isRunning(agent, name)).length, exceptions };
}

/** Whether it is live and runs this part in its assigned zone. */
export function isRunning({ zone, isLive, applied }: ZoneAgent, name: Switch): boolean {
  return isLive && applied?.zone === zone && applied[name].state === 'running';
}

/** @returns undefined if the agent follows the switch, or nothing contradicts one that is off */
function exceptionOf(agent: ZoneAgent, name: Switch, isOn: boolean): ExceptionReason | undefined {
  const { zone, isLive, isTooOld, applied } = agent;
  if (isLive && !isTooOld && applied !== null) {
    return reportedException(applied[name], isOn, applied.zone === zone);
  }
  // Every agent version follows the gossip switch, and the node list shows who is offline.
  if (!isOn || name === 'gossip') return undefined;
  if (isTooOld) return 'too-old';
  return isLive ? 'pending' : 'offline';
}

function reportedException(
  { state, isHostSetting, error }: ModuleApplied,
  isOn: boolean,
  isInZone: boolean,
): ExceptionReason | undefined {
  const isEnabled = state !== 'off';
  if (!isOn && !isEnabled) return undefined;
  if (error !== '') return 'failed';
  if (!isInZone) return 'other-zone';
  if (isHostSetting && isEnabled !== isOn) return isEnabled ? 'host-on' : 'host-off';
  if (state === 'starting') return isOn ? 'pending' : undefined;
  return isEnabled === isOn ? undefined : 'pending';
}
