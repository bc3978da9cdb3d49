import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import type { ExecTarget } from './exec';
import { commandTask, EXEC_LIMITS, type ResultGroup } from './exec';
import { moduleStatus } from './module-status';
import { raftStatus } from './raft-status';

export const targetExpression = machineText(GROUP_SET_LIMITS.length, 1);

/** Targets are IDs, so that the run affects exactly the nodes that were previewed. */
export const execStart = z.strictObject({
  nodeIds: z.array(nodeRef).min(1).max(EXEC_LIMITS.targets),
  words: commandTask.shape.words,
  batchSize: z.int().min(1).max(EXEC_LIMITS.targets).default(50),
  stopOnFailure: z.boolean().default(false),
  timeoutMs: z.int().min(1_000).max(EXEC_LIMITS.timeoutMs).default(60_000),
});

export type ExecStart = z.infer<typeof execStart>;

export interface ExecRunView {
  readonly id: string;
  readonly command: string;
  readonly by: string;
  readonly startedMs: number;
  readonly isFinished: boolean;
  readonly groups: readonly ResultGroup[];
}

/** The optional modules of one agent. `raft` is null unless that module is running. */
export const nodeModules = z.object({
  modules: z.array(moduleStatus).max(32),
  raft: raftStatus.nullable(),
});

export type NodeModules = z.infer<typeof nodeModules>;

/** The response to a `modules` request. Agents of version 0.1.0 omit the allowlist. */
export const reportedModules = nodeModules.extend({
  allowedCommands: z.array(z.string()).readonly().exactOptional(),
});

export interface TargetAllowlist extends ExecTarget {
  /** The patterns of commands that the node accepts from the server; null if unknown. */
  readonly allow: readonly string[] | null;
  /** Its agent runs in a container, where commands cannot be allowed. */
  readonly isInContainer?: boolean;
}
