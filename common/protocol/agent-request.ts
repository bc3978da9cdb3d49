import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { execCall } from '@/common/fleet/exec';
import { KV_LIMITS, kvDeletion, kvKey, kvWrite } from '@/common/fleet/kv';
import { ignoredNames } from '@/common/fleet/patch';
import { storedQuery } from '@/common/metrics/stored-samples';
import { CHECK_OUTPUT_LENGTH, itemName } from '@/common/monitoring/check';
import { connectionQuery } from '@/common/monitoring/connection-sample';
import { polledDevice } from '@/common/monitoring/devices/device-reading';
import { snmpTarget } from '@/common/monitoring/devices/snmp-target';
import { PROBES_PER_REQUEST, probe } from '@/common/monitoring/probe';
import { packDraft } from '@/common/packs/pack-revision';

const name = machineText(200, 1);

/**
 * Server-to-agent requests on behalf of a user, such as reading data, running scheduled work early
 * or submitting a result.
 */
export const agentRequest = z.discriminatedUnion('ask', [
  /** Returns an `Explanation`. Evaluation cannot access files, the environment or the network. */
  z.strictObject({
    ask: z.literal('evaluate'),
    expression: machineText(4_096, 1),
    pack: machineText(64),
  }),
  /** Returns a `CheckExplanation`. */
  z.strictObject({ ask: z.literal('explain-check'), check: name, item: itemName.optional() }),
  /** Runs a check and returns its `CheckReport`. */
  z.strictObject({ ask: z.literal('run-check'), check: name }),
  /** Submits a passive check's result and returns its `CheckReport`. */
  z.strictObject({
    ask: z.literal('tell-check'),
    check: name,
    state: z.enum(RESULT_STATES),
    output: machineText(CHECK_OUTPUT_LENGTH),
  }),
  /** Stops expecting an item and returns the IDs of the affected checks. */
  z.strictObject({ ask: z.literal('forget-item'), item: name }),
  /** A `DetectorExplanation`. */
  z.strictObject({ ask: z.literal('explain-detector'), detector: name }),
  /** The `Explanation` of its health. */
  z.strictObject({ ask: z.literal('explain-role'), role: name }),
  /** `string[]`: keys of collectors and parameters that begin with the text, at most 200. */
  z.strictObject({ ask: z.literal('complete'), text: machineText(200), pack: machineText(64) }),
  /** Returns `true`. Tests whether a node is alive when peers report it down. */
  z.strictObject({ ask: z.literal('presence') }),
  /** Returns `MembersSeen`, the agent's member list. */
  z.strictObject({ ask: z.literal('members') }),
  /** Returns `FunctionDoc[]` for the agent's pack functions. */
  z.strictObject({ ask: z.literal('functions') }),
  /** Returns locally stored samples; see `reportedChunks`. */
  z.strictObject({ ask: z.literal('samples'), ...storedQuery.shape }),
  /** Returns a rule file's planned changes; see `reportedPlan`. */
  z.strictObject({ ask: z.literal('plan-rules'), rules: name }),
  /**
   * Runs a rule file immediately and returns the rule statuses. The file's mode, the host's
   * enforcement allowlist and any pause still apply.
   */
  z.strictObject({ ask: z.literal('enforce-rules'), rules: name }),
  /** Starts the next scheduled run of all enforced files now. Returns an `OutstandingReport`. */
  z.strictObject({ ask: z.literal('recheck-rules') }),
  /** Remediates one rule once, within the host's allowlist, and returns its status. */
  z.strictObject({
    ask: z.literal('fix-rule'),
    rules: name,
    rule: machineText(200, 1),
    includesAudit: z.boolean(),
  }),
  /** Returns an applied change by ID; see `reportedChange`. */
  z.strictObject({ ask: z.literal('made-change'), id: machineText(64, 1) }),
  /** Host log events in a period. */
  z.strictObject({ ask: z.literal('traces'), fromMs: moment, untilMs: moment }),
  /** Returns a `PackPreview` of a draft on the node's current data. */
  z.strictObject({ ask: z.literal('preview-packs'), ...packDraft.shape }),
  /** The same, but no result depends on a private file or a secret. */
  z.strictObject({ ask: z.literal('preview-restricted'), ...packDraft.shape }),
  /** Returns the `PackImpact` of a draft. */
  z.strictObject({ ask: z.literal('pack-impact'), ...packDraft.shape }),
  /** Returns `CheckExplanationPart[]` for one file of a draft. */
  z.strictObject({ ask: z.literal('explain-draft'), path: name, ...packDraft.shape }),
  /** Returns `RecordedNow`, a pack's current input data for a recording. */
  z.strictObject({ ask: z.literal('record-pack'), pack: machineText(64, 1) }),
  /** Returns a `KvList` of the zone's keys with a prefix. */
  z.strictObject({ ask: z.literal('kv-list'), prefix: machineText(KV_LIMITS.keyLength) }),
  /** A `KvRecord`, or null for an absent key. */
  z.strictObject({ ask: z.literal('kv-get'), key: kvKey }),
  /** The `KvRecord` that it wrote. */
  z.strictObject({ ask: z.literal('kv-put'), ...kvWrite.shape }),
  /** `true` once it is deleted. */
  z.strictObject({ ask: z.literal('kv-delete'), ...kvDeletion.shape }),
  /** One `ProbeResult` per probe. A probe that this version cannot read becomes null. */
  z.strictObject({
    ask: z.literal('probe'),
    probes: z.array(probe.nullable().catch(null)).max(PROBES_PER_REQUEST),
  }),
  /** A `PollResult`. Without `device`, it has only the fields that version 0.2.0 accepts. */
  z.strictObject({
    ask: z.literal('poll-device'),
    target: snmpTarget,
    device: polledDevice.optional(),
  }),
  /** A `JobStatus`. The node verifies the request's signature and applies its own allowlist. */
  z.strictObject({ ask: z.literal('exec'), call: execCall }),
  /** A `PatchStatus`. With `verify`, the node also compares its health with that before its turn. */
  z.strictObject({ ask: z.literal('patch-status'), verify: ignoredNames.optional() }),
  /** Runs the generators that list members. Returns what they still wait for, or an empty string. */
  z.strictObject({
    ask: z.literal('sync-generators'),
    nodeId: name,
    isDraining: z.boolean(),
    ignore: ignoredNames,
  }),
  /** The same after a node was revoked, for DNS and all generators that read members. */
  z.strictObject({ ask: z.literal('sync-revocation'), nodeId: name }),
  /** Gives up the node's Raft vote and leaves gossip, before it is revoked. Returns `true`. */
  z.strictObject({ ask: z.literal('leave-cluster') }),
  /** A `ConnectionSample`. */
  z.strictObject({ ask: z.literal('sample-connections'), ...connectionQuery.shape }),
  /** `NodeModules`. */
  z.strictObject({ ask: z.literal('modules') }),
  /** Null. The next report carries the status of every collector. */
  z.strictObject({ ask: z.literal('report-collectors') }),
  /** The `CollectorDetail` after it ran. */
  z.strictObject({ ask: z.literal('run-collector'), collector: name }),
]);

export type AgentRequest = z.infer<typeof agentRequest>;

const REQUEST_ID = /^[0-9a-z]{8,32}$/;

export const requestEnvelope = z.strictObject({
  id: z.string().regex(REQUEST_ID),
  question: agentRequest,
});

/** A request as sent to the agent. */
export type RequestEnvelope = z.infer<typeof requestEnvelope>;

export const RESPONSE_LENGTH_MAX = 262_144;

/** The agent's response: a JSON result or an error. */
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
