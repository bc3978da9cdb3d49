import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { nodeRef } from '@/common/base/node-ref';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { zoneName } from './member';

/** Events reported by agents. The server adds its own observations and user actions. */
const AGENT_EVENT_KINDS = [
  'agent-started',
  'agent-stopped',
  'host-rebooted',
  'collector-state',
  'desired-state-applied',
  'samples-lost',
  'clock-jumped',
  'execution',
] as const;

export const TIMELINE_KINDS = [
  ...AGENT_EVENT_KINDS,
  'check-state',
  'rule-state',
  'rule-fixed',
  'fleet-paused',
  'fleet-resumed',
  'generator-state',
  'generator-wrote',
  'package-changed',
  'file-changed',
  'incident-opened',
  'incident-closed',
  'incident-taken',
  'silence-started',
  'silence-ended',
  'group-added',
  'group-removed',
  'member-joined',
  'member-died',
  'member-returned',
  'member-left',
  'member-twice',
  'member-changed',
  'node-enrolled',
  'node-pending',
  'node-approved',
  'node-refused',
  'node-quarantined',
  'node-settled',
  'node-revoked',
  'node-removed',
  'node-key-rotated',
  'server-key-rotated',
  'node-returned',
  'node-silent',
  'node-edited',
  'node-clock',
  'configuration-pushed',
  'user-created',
  'user-signed-in',
  'user-edited',
  'token-created',
  'token-revoked',
  'server-started',
  'server-restored',
] as const;

export type TimelineKind = (typeof TIMELINE_KINDS)[number];

/** Event kinds by category. Each kind has one category. */
const KINDS_OF = {
  state: [
    'check-state',
    'node-silent',
    'node-returned',
    'node-clock',
    'agent-started',
    'agent-stopped',
    'host-rebooted',
    'collector-state',
    'samples-lost',
    'clock-jumped',
    'server-started',
    'server-restored',
  ],
  alert: ['incident-opened', 'incident-closed', 'incident-taken'],
  silence: ['silence-started', 'silence-ended'],
  membership: [
    'member-joined',
    'member-died',
    'member-returned',
    'member-left',
    'member-twice',
    'member-changed',
    'node-enrolled',
    'node-pending',
    'node-approved',
    'node-refused',
    'node-quarantined',
    'node-settled',
    'node-revoked',
    'node-removed',
    'node-key-rotated',
    'server-key-rotated',
  ],
  group: ['group-added', 'group-removed'],
  push: ['configuration-pushed', 'desired-state-applied', 'node-edited'],
  rule: ['rule-state', 'rule-fixed', 'fleet-paused', 'fleet-resumed'],
  generator: ['generator-state', 'generator-wrote'],
  host: ['package-changed', 'file-changed'],
  execution: ['execution'],
  login: ['user-signed-in', 'user-created', 'user-edited', 'token-created', 'token-revoked'],
} as const satisfies Readonly<Record<string, readonly TimelineKind[]>>;

export type TimelineTopic = keyof typeof KINDS_OF;

export const TIMELINE_TOPICS = Object.keys(KINDS_OF) as readonly TimelineTopic[];

/** @returns the kinds of all of these topics */
export function kindsOf(topics: readonly TimelineTopic[]): readonly TimelineKind[] {
  return topics.flatMap((topic): readonly TimelineKind[] => KINDS_OF[topic]);
}

/** Timeline filters. Omitted fields match everything. */
export const timelineFilter = z.strictObject({
  nodeId: nodeRef.optional(),
  /** Only membership events: joins, failures and leaves. */
  about: z.literal('cluster').optional(),
  topics: z.array(z.enum(TIMELINE_TOPICS)).max(TIMELINE_TOPICS.length).optional(),
  exceptKinds: z.array(z.enum(TIMELINE_KINDS)).max(TIMELINE_KINDS.length).optional(),
  /** Only nodes currently in this group set: `debian & !db`. */
  group: machineText(GROUP_SET_LIMITS.length, 1).optional(),
  /** Only nodes currently in this zone. */
  zone: zoneName.optional(),
  fromMs: moment.optional(),
  untilMs: moment.optional(),
});

export type TimelineFilter = z.infer<typeof timelineFilter>;

export const agentEvent = z.strictObject({
  kind: z.enum(AGENT_EVENT_KINDS),
  atMs: moment,
  /** Text after the node name in the timeline: lower-case, without a full stop. */
  text: machineText(1_024, 1),
});

export type AgentEvent = z.infer<typeof agentEvent>;

/** A timeline event. */
export interface TimelineEntry {
  readonly id: string;
  readonly atMs: number;
  readonly kind: TimelineKind;
  readonly nodeId: string | null;
  readonly nodeName: string | null;
  /** A user name, `agent` or `server`. */
  readonly actor: string;
  /** Continues the node's name: `left the cluster`. */
  readonly text: string;
  /** The event for people to read: `Locked the account leaver on web-1.` */
  readonly sentence: string;
  /** What it is about besides the node, such as `check linux.memory`; may be empty. */
  readonly subject: string;
}
