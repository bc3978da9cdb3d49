import type { Reactions } from '@/agent/alerting/reactions';
import type { Cluster, GossipSeams } from '@/agent/cluster/cluster';
import type { EffectiveSetting } from '@/agent/config/effective-settings';
import type { MetricApi } from '@/agent/metrics/metric-api';
import { defineCheck, removeCheck } from '@/agent/monitoring/checks/define-check';
import type { NodeGroups } from '@/agent/monitoring/detection/node-groups';
import { defineRole, removeRole } from '@/agent/monitoring/roles/define-role';
import type { PackLocation } from '@/agent/packs/pack-locations';
import type { PackStore, Packs } from '@/agent/packs/pack-store';
import type { Patching } from '@/agent/patching/patching';
import { AppError } from '@/common/base/errors';
import { createLanguage } from '@/common/expression/function-table';
import { GROUP_NAME_FORM, isGroupName } from '@/common/expression/group-set/group-set';
import type { LogTap } from '@/common/node/log-tap';
import type { NodeAlertRequest } from '@/common/protocol/node-alerts';
import type { AgentInfo } from '../agent-info';
import type { Modules } from '../modules';
import type { Operations } from '../operations';
import { createClusterApi } from './create-cluster-api';

export interface LocalApiParts {
  readonly agent: {
    readonly operations: Operations;
    readonly packs: Packs;
    readonly groups: NodeGroups;
    readonly cluster: Cluster;
    readonly reactions: Reactions;
    readonly modules: Modules;
    readonly patching: Pick<Patching, 'end'>;
    info(): AgentInfo;
    changeKey(): void;
    retire(): Promise<void>;
  };
  readonly packs: PackStore;
  readonly places: readonly PackLocation[];
  /** The settings at startup. */
  readonly settings: readonly EffectiveSetting[];
  readonly gossip: Pick<GossipSeams, 'keys' | 'resolve'>;
  readonly logTap: LogTap;
  readonly stop: () => void;
  readonly configPath: string;
  /** Queries the server with this node's permissions. */
  readonly askAlerts: (request: NodeAlertRequest) => Promise<unknown>;
  readonly metrics: () => Promise<MetricApi>;
}

export type LocalApi = ReturnType<typeof createLocalApi>;

/** The agent's operations, and those that only a caller on its socket may use. */
export function createLocalApi(parts: LocalApiParts) {
  const { agent, packs, places, settings, gossip, stop, askAlerts, metrics } = parts;
  const editor = () => {
    const { tree, functions } = agent.packs;
    return { tree, places, language: createLanguage(functions.map((each) => each.function)) };
  };
  const { operations, groups } = agent;
  return {
    info: () => agent.info(),
    ...operations,
    logTap: () => parts.logTap,
    packTree: () => agent.packs.tree,
    handlers: () => agent.reactions.handlers.reports(),
    async defineCheck(name: string, document: unknown) {
      const id = defineCheck(editor(), name, document);
      await packs.reload();
      return operations.check(id);
    },
    async removeCheck(name: string) {
      const path = removeCheck(editor(), name);
      await packs.reload();
      return path;
    },
    groupHistory: () => groups.history(),
    /** Lasts until the next start. @returns whether the groups changed */
    configureGroup(change: 'add' | 'remove', group: string): boolean {
      if (!isGroupName(group)) {
        throw new AppError('INVALID', `Invalid group name. Expected ${GROUP_NAME_FORM}.`);
      }
      const before = groups.configured();
      const others = before.filter((each) => each !== group);
      groups.setConfigured(change === 'add' ? [...others, group] : others);
      return before.includes(group) !== (change === 'add');
    },
    async defineRole(name: string, document: object) {
      const id = defineRole(editor(), name, document);
      await packs.reload();
      return operations.role(id);
    },
    async removeRole(name: string) {
      const path = removeRole(editor(), name);
      await packs.reload();
      return path;
    },
    settings: () => settings.map((setting) => withCurrentGroups(setting, groups)),
    ...createClusterApi({ cluster: agent.cluster, nodeId: agent.info().nodeId, ...gossip }),
    configPath: () => parts.configPath,
    modules: () => agent.modules,
    changeKey: () => agent.changeKey(),
    retire: () => agent.retire(),
    endPatchTurn: () => agent.patching.end(),
    metrics,
    askAlerts,
    stop,
  };
}

/** Groups are the only setting that can change at runtime. */
function withCurrentGroups(setting: EffectiveSetting, groups: NodeGroups): EffectiveSetting {
  if (setting.parameter !== 'groups') return setting;
  const configured = groups.configured();
  const isAsStarted = [setting.value ?? []].flat().join() === configured.join();
  if (isAsStarted) return setting;
  return { ...setting, value: configured, source: 'socket', place: 'changed at runtime' };
}
