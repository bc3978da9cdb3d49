import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { itemName } from './check';

export const EVIDENCE_LIMITS = { lines: 20, lineLength: 500, sourceLength: 4_096 } as const;

const processes = z
  .array(
    z.object({
      pid: z.number(),
      name: machineText(256),
      user: machineText(256),
      script: machineText(256).exactOptional(),
      unit: machineText(256).exactOptional(),
      cpu_percent: z.number().nullable(),
      rss_bytes: z.number(),
    }),
  )
  .max(10);

/** Facts of the `processes` collector. Arguments are never included, because they may be secret. */
export const topProcesses = z.object({ by_cpu: processes, by_memory: processes });

const evidenceLog = z.object({
  source: machineText(EVIDENCE_LIMITS.sourceLength, 1),
  /** Oldest first. */
  lines: z.array(machineText(EVIDENCE_LIMITS.lineLength)).max(EVIDENCE_LIMITS.lines),
});

export type EvidenceLog = z.infer<typeof evidenceLog>;

/** What the agent captured when a check or item became warning or critical. */
export const checkEvidence = z.object({
  atMs: moment,
  check: machineText(200, 1),
  item: itemName.nullable(),
  processes: topProcesses.nullable(),
  log: evidenceLog.nullable(),
});

export type CheckEvidence = z.infer<typeof checkEvidence>;

/** Evidence as any user may see it. `exec.capturedLog` returns the log lines. */
export interface EvidenceSummary extends Pick<CheckEvidence, 'atMs' | 'processes'> {
  readonly id: string;
  readonly hasLog: boolean;
}
