import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { moment } from '@/common/base/moment';
import { machineText } from '@/common/base/text';
import { execCall } from '@/common/fleet/exec';
import { KV_LIMITS, kvDeletion, kvKey, kvWrite } from '@/common/fleet/kv';
import { storedQuery } from '@/common/metrics/stored-samples';
import { CHECK_OUTPUT_LENGTH } from '@/common/monitoring/check';
import { PROBES_PER_REQUEST, probe } from '@/common/monitoring/probe';
import { packDraft } from '@/common/packs/pack-revision';

const name = machineText(200, 1);

/**
 * What the server may ask an agent, on behalf of a person: it reads, runs what would run
 * anyway, or takes a result.
 */
export const agentRequest = z.discriminatedUnion('ask', [
  /** An `Explanation`. Nothing of it may look at files, the environment or the network. */
  z.strictObject({
    ask: z.literal('evaluate'),
    expression: machineText(4_096, 1),
    pack: machineText(64),
  }),
  /** A `CheckExplanation`: why is it as it is. */
  z.strictObject({ ask: z.literal('explain-check'), check: name }),
  /** The `CheckReport` after it ran. */
  z.strictObject({ ask: z.literal('run-check'), check: name }),
  /** The `CheckReport` after it took the result; of a passive check alone. */
  z.strictObject({
    ask: z.literal('tell-check'),
    check: name,
    state: z.enum(RESULT_STATES),
    output: machineText(CHECK_OUTPUT_LENGTH),
  }),
  /** A `DetectorExplanation`. */
  z.strictObject({ ask: z.literal('explain-detector'), detector: name }),
  /** The `Explanation` of its health. */
  z.strictObject({ ask: z.literal('explain-role'), role: name }),
  /** `string[]`: keys of collectors and parameters that begin with the text, at most 200. */
  z.strictObject({ ask: z.literal('complete'), text: machineText(200), pack: machineText(64) }),
  /** `true`: whether it is there at all, when its peers say that it is not. */
  z.strictObject({ ask: z.literal('presence') }),
  /** `MembersSeen`: its own list of the cluster. */
  z.strictObject({ ask: z.literal('members') }),
  /** `FunctionDoc[]`: those that its packs add to the language. */
  z.strictObject({ ask: z.literal('functions') }),
  /** `ToldChunks`: samples that it keeps itself. */
  z.strictObject({ ask: z.literal('samples'), ...storedQuery.shape }),
  /** A `ToldPlan`: what a file of rules would change now. */
  z.strictObject({ ask: z.literal('plan-rules'), rules: name }),
  /**
   * The same file runs now and not at its next interval; its rules as they stand then. The mode of
   * the file, the machine's owner and a pause count as at any other time.
   */
  z.strictObject({ ask: z.literal('enforce-rules'), rules: name }),
  /** A `ToldChange`: one that was made, by its number. */
  z.strictObject({ ask: z.literal('made-change'), id: machineText(64, 1) }),
  /** Host log events in a period. */
  z.strictObject({ ask: z.literal('traces'), fromMs: moment, untilMs: moment }),
  /** A `PackPreview`: what changes to the packs from the server would do, on its present data. */
  z.strictObject({ ask: z.literal('preview-packs'), ...packDraft.shape }),
  /** `CheckExplanationPart[]`: what the expressions of one file of such changes come to. */
  z.strictObject({ ask: z.literal('explain-draft'), path: name, ...packDraft.shape }),
  /** A `RecordedNow`: what a pack has to go by, for a recording. */
  z.strictObject({ ask: z.literal('record-pack'), pack: machineText(64, 1) }),
  /** A `KvList`: what the key-value store of its zone has, by what keys begin with. */
  z.strictObject({ ask: z.literal('kv-list'), prefix: machineText(KV_LIMITS.keyLength) }),
  /** A `KvRecord`, or null for an absent key. */
  z.strictObject({ ask: z.literal('kv-get'), key: kvKey }),
  /** The `KvRecord` that it wrote. */
  z.strictObject({ ask: z.literal('kv-put'), ...kvWrite.shape }),
  /** `true` once it is deleted. */
  z.strictObject({ ask: z.literal('kv-delete'), ...kvDeletion.shape }),
  /** One `ProbeResult` per probe, for monitors. */
  z.strictObject({ ask: z.literal('probe'), probes: z.array(probe).max(PROBES_PER_REQUEST) }),
  /** A `JobStatus`. The node verifies the request's signature and applies its own allowlist. */
  z.strictObject({ ask: z.literal('exec'), call: execCall }),
  /** `NodeModules`. */
  z.strictObject({ ask: z.literal('modules') }),
  /** The `CollectorDetail` after it ran. */
  z.strictObject({ ask: z.literal('run-collector'), collector: name }),
]);

export type AgentRequest = z.infer<typeof agentRequest>;

const QUESTION_ID = /^[0-9a-z]{8,32}$/;

export const requestEnvelope = z.strictObject({
  id: z.string().regex(QUESTION_ID),
  question: agentRequest,
});

/** A question on its way to the agent. */
export type RequestEnvelope = z.infer<typeof requestEnvelope>;

export const RESPONSE_LENGTH_MAX = 262_144;

/** What the agent says to it: what was asked for as JSON, or why there is none. */
export const agentResponse = z.strictObject({
  id: requestEnvelope.shape.id,
  answer: z.discriminatedUnion('is', [
    z.strictObject({ is: z.literal('json'), json: machineText(RESPONSE_LENGTH_MAX, 1) }),
    z.strictObject({
      is: z.literal('refused'),
      code: z.enum(['INVALID', 'NOT_FOUND', 'CONFLICT', 'BUSY', 'FORBIDDEN', 'FAILED']),
      message: machineText(2_048, 1),
    }),
  ]),
});

export type AgentResponse = z.infer<typeof agentResponse>;
