import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { memberId } from './member';
import { patchTask } from './patch';

export const EXEC_LIMITS = {
  targets: 1_000,
  timeoutMs: 3_600_000,
  /** Characters of each output stream of one node. */
  outputLength: 131_072,
  /** Characters of each stream in one response. */
  chunkLength: 16_384,
  /** How long a signed request may be started. */
  validMs: 120_000,
  logLines: 2_000,
} as const;

/** The exit code of a task that should be requested again later; EX_TEMPFAIL. */
export const EXIT_BUSY = 75;

/** No control characters: the command is written to audit logs and terminals. */
const word = z
  .string()
  .max(4_096)
  .regex(/^(?:[^\p{Cc}\p{Surrogate}]|[\n\t])*$/u, 'expected text');

export const commandTask = z.strictObject({
  kind: z.literal('command'),
  /** The program and its arguments. No shell interprets them. */
  words: z
    .array(word)
    .min(1)
    .max(256)
    .refine((words) => words[0] !== '', 'expected the program first')
    .refine((words) => words.join(' ').length <= 8_192, 'expected at most 8192 characters'),
});

export const logTask = z.strictObject({
  kind: z.literal('log'),
  /** An absolute file path, a systemd unit or `container:NAME`. Empty lists the allowed sources. */
  source: word,
  lines: z.int().min(1).max(EXEC_LIMITS.logLines),
  /** Case-insensitive text that lines must contain. */
  search: word.max(200),
});

export const execTask = z.discriminatedUnion('kind', [commandTask, logTask, patchTask]);
export type ExecTask = z.infer<typeof execTask>;
export type LogTask = z.infer<typeof logTask>;

const jobId = z.string().regex(/^[0-9a-f]{32}$/);

/** One task for one node. Its JSON text is what is signed. */
export const execRequest = z.strictObject({
  id: jobId,
  node: memberId,
  /** Who asked, for the node's audit log. */
  by: machineText(200, 1),
  expiresMs: moment,
  timeoutMs: z.int().min(1).max(EXEC_LIMITS.timeoutMs),
  task: execTask,
});

export type ExecRequest = z.infer<typeof execRequest>;

const signedRequest = z.strictObject({
  text: z.string().max(32_768),
  publicKey: z.base64().max(64),
  signature: z.base64().max(128),
});

export type SignedExecRequest = z.infer<typeof signedRequest>;

/** The prefix keeps the signature from being valid for anything else. */
export function execTranscript(text: string): Uint8Array {
  return new TextEncoder().encode(`opsbro exec-request v1\n${text}`);
}

const offset = z.int().min(0);

/** What a coordinator sends to a node. */
export const execCall = z.discriminatedUnion('call', [
  z.strictObject({ call: z.literal('start'), request: signedRequest }),
  /** Output from these offsets on. */
  z.strictObject({ call: z.literal('poll'), id: jobId, stdout: offset, stderr: offset }),
  z.strictObject({ call: z.literal('cancel'), id: jobId }),
]);

export type ExecCall = z.infer<typeof execCall>;

/** `lost`: the request may have run, but its result is unknown. */
const JOB_STATES = [
  'running',
  'ok',
  'failed',
  'timed-out',
  'cancelled',
  'refused',
  'lost',
] as const;

export const jobStatus = z.object({
  /** Stays `running` until all output has been read. */
  state: z.enum(JOB_STATES),
  exitCode: z.int().nullable(),
  /** Why it was refused, or how it ended without an exit code. */
  reason: machineText(1_024),
  /** `exec-disabled` or `exec-disabled-in-container`, if the host allows neither commands nor logs. */
  reasonCode: machineText(64, 1).exactOptional(),
  stdout: machineText(EXEC_LIMITS.chunkLength),
  stderr: machineText(EXEC_LIMITS.chunkLength),
  isTruncated: z.boolean(),
});

export type JobStatus = z.infer<typeof jobStatus>;

export function jobWithoutOutput(state: JobStatus['state'], reason = ''): JobStatus {
  return { state, exitCode: null, reason, stdout: '', stderr: '', isTruncated: false };
}

export interface ExecTarget {
  readonly id: string;
  readonly name: string;
}

export interface NodeResult extends Omit<JobStatus, 'state'> {
  readonly state: JobStatus['state'] | 'pending' | 'skipped' | 'no-response';
}

/** Nodes with an identical result. */
export interface ResultGroup extends NodeResult {
  readonly nodes: readonly ExecTarget[];
}

export interface ExecPlan {
  readonly task: ExecTask;
  readonly targets: readonly ExecTarget[];
  /** Nodes per batch. A batch starts when the previous one has finished. */
  readonly batchSize: number;
  readonly stopOnFailure: boolean;
  /** Per node. */
  readonly timeoutMs: number;
}

/** `ok`, `failed (exit code 3)` */
export function resultText({ state, exitCode, reason }: NodeResult): string {
  const detail = state === 'failed' && exitCode !== null ? `exit code ${exitCode}` : reason;
  return `${state.replace('-', ' ')}${detail === '' ? '' : ` (${detail})`}`;
}

/** Splits a command line. One with quotes or other shell syntax becomes `sh -c LINE`. */
export function commandWords(line: string): string[] {
  const trimmed = line.trim();
  const isPlain = /^[\w@%+=:,./ -]*$/.test(trimmed) && !/^\w+=/.test(trimmed);
  return isPlain ? trimmed.split(/ +/) : ['sh', '-c', trimmed];
}

/** The words as one would type them in a shell. */
export function commandText(words: readonly string[]): string {
  const quote = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;
  return words.map((text) => (/^[\w@%+=:,./-]+$/.test(text) ? text : quote(text))).join(' ');
}
