import { z } from 'zod';
import { CHECK_OUTPUT_LENGTH } from '../domain/check';
import { RESULT_STATES } from '../domain/check-state';
import { KV_LIMITS, kvDeletion, kvKey, kvWrite } from '../domain/kv';
import { moment } from '../domain/moment';
import { packDraft } from '../domain/pack-revision';
import { storedQuery } from '../domain/stored-samples';
import { machineText } from '../domain/text';

const name = machineText(200, 1);

/**
 * What the server may ask an agent, on behalf of a person: it reads, runs what would run
 * anyway, or takes a result.
 */
export const agentQuestion = z.discriminatedUnion('ask', [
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
  /** `MachineTrace[]`: what the machine's own logs tell of a time. */
  z.strictObject({ ask: z.literal('traces'), fromMs: moment, untilMs: moment }),
  /** A `PackPreview`: what changes to the packs from the server would do, on its present data. */
  z.strictObject({ ask: z.literal('preview-packs'), ...packDraft.shape }),
  /** `CheckExplanationPart[]`: what the expressions of one file of such changes come to. */
  z.strictObject({ ask: z.literal('explain-draft'), path: name, ...packDraft.shape }),
  /** A `RecordedNow`: what a pack has to go by, for a recording. */
  z.strictObject({ ask: z.literal('record-pack'), pack: machineText(64, 1) }),
  /** A `KvList`: what the key-value store of its zone has, by what keys begin with. */
  z.strictObject({ ask: z.literal('kv-list'), prefix: machineText(KV_LIMITS.keyLength) }),
  /** A `KvRecord`; null where nothing stands under the key. */
  z.strictObject({ ask: z.literal('kv-get'), key: kvKey }),
  /** The `KvRecord` that it wrote. */
  z.strictObject({ ask: z.literal('kv-put'), ...kvWrite.shape }),
  /** `true` once it is deleted. */
  z.strictObject({ ask: z.literal('kv-delete'), ...kvDeletion.shape }),
  /** The `CollectorDetail` after it ran. */
  z.strictObject({ ask: z.literal('run-collector'), collector: name }),
]);

export type AgentQuestion = z.infer<typeof agentQuestion>;

const QUESTION_ID = /^[0-9a-z]{8,32}$/;

export const askedQuestion = z.strictObject({
  id: z.string().regex(QUESTION_ID),
  question: agentQuestion,
});

/** A question on its way to the agent. */
export type AskedQuestion = z.infer<typeof askedQuestion>;

export const ANSWER_LENGTH_MAX = 262_144;

/** What the agent says to it: what was asked for as JSON, or why there is none. */
export const questionAnswer = z.strictObject({
  id: askedQuestion.shape.id,
  answer: z.discriminatedUnion('is', [
    z.strictObject({ is: z.literal('json'), json: machineText(ANSWER_LENGTH_MAX, 1) }),
    z.strictObject({
      is: z.literal('refused'),
      code: z.enum(['INVALID', 'NOT_FOUND', 'CONFLICT', 'BUSY', 'FORBIDDEN', 'FAILED']),
      message: machineText(2_048, 1),
    }),
  ]),
});

export type QuestionAnswer = z.infer<typeof questionAnswer>;
