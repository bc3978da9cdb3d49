import { z } from 'zod';
import { reportedRuleEvent } from '@/common/compliance/reported-rules';
import { collectorStatus } from '@/common/fleet/collector';
import { memberChange } from '@/common/fleet/member';
import { agentEvent } from '@/common/fleet/timeline';
import { checkEvidence } from '@/common/monitoring/check-evidence';
import { checkHistoryEntry } from '@/common/monitoring/check-report';
import { reportedCheckStatus } from '@/common/monitoring/check-status';
import { groupChange } from '@/common/monitoring/detection';
import { nodeDocument } from './node-document';

/** A list in a report. The draft, outbox, sender and ingest handle every section by these rules. */
interface Section<Item> {
  readonly item: z.ZodType<Item>;
  /** Maximum items per report. */
  readonly limit: number;
  /** The first protocol version that has it. Older servers reject it. */
  readonly sinceProtocol: number;
  /**
   * Set for a section of states, where the newest item of a key replaces earlier ones. Without it
   * the items are events: each has an `atMs` and is synced to disk immediately.
   */
  readonly key?: (item: Item) => string;
  /** Approximate length of an item's free text, to keep reports small. */
  readonly textLength?: (item: Item) => number;
  /** Send without waiting for the rest of the collectors' tick. */
  readonly isPrompt?: (item: Item) => boolean;
}

function section<Item>(item: z.ZodType<Item>, rules: Omit<Section<Item>, 'item'>): Section<Item> {
  return { item, ...rules };
}

export const FACTS_LENGTH_MAX = 524_288;
/** The limit below protocol 11. */
export const FORMER_FACTS_LENGTH_MAX = 65_536;
/** Estimated length of one suspicion with its indirect probes. */
const SUSPICION_LENGTH = 300;

/** All facts of a collector as JSON, sent when they change; `''` when there are none. */
const collectorFacts = z.strictObject({
  collector: collectorStatus.shape.collector,
  json: z.string().max(FACTS_LENGTH_MAX),
});

const sections = {
  statuses: section(collectorStatus, { limit: 256, sinceProtocol: 1, key: (one) => one.collector }),
  facts: section(collectorFacts, {
    limit: 64,
    sinceProtocol: 1,
    key: ({ collector }) => collector,
    textLength: ({ json }) => json.length,
  }),
  events: section(agentEvent, { limit: 512, sinceProtocol: 1 }),
  /** Changed documents. The first report of a run has all of them, with the lists of their keys. */
  documents: section(nodeDocument, {
    limit: 256,
    sinceProtocol: 3,
    key: ({ kind, key }) => `${kind} ${key}`,
    textLength: ({ json }) => json.length,
  }),
  /** Checks whose status changed. The first report of a run has all of them. */
  checks: section(reportedCheckStatus, {
    limit: 512,
    sinceProtocol: 3,
    key: ({ check }) => check,
    textLength: (one) =>
      one.output.length +
      one.reason.length +
      one.explanationJson.length +
      JSON.stringify(one.items ?? '').length,
  }),
  checkEvents: section(checkHistoryEntry, {
    limit: 512,
    sinceProtocol: 3,
    textLength: ({ output }) => output.length,
    // Each check that passes after a start would otherwise cause a report of its own.
    isPrompt: (one) => one.kind !== 'state' || one.from !== 'pending' || one.to !== 'ok',
  }),
  checkEvidence: section(checkEvidence, {
    limit: 64,
    sinceProtocol: 11,
    textLength: (one) => JSON.stringify(one).length,
    isPrompt: () => true,
  }),
  groupChanges: section(groupChange, { limit: 256, sinceProtocol: 3 }),
  memberChanges: section(memberChange, {
    limit: 256,
    sinceProtocol: 3,
    textLength: (one) => one.detail.length + one.accusations.length * SUSPICION_LENGTH,
    isPrompt: () => true,
  }),
  ruleEvents: section(reportedRuleEvent, {
    limit: 256,
    sinceProtocol: 3,
    textLength: ({ text }) => text.length,
    isPrompt: ({ from }) => from !== 'pending',
  }),
};

export type SectionName = keyof typeof sections;
export type SectionItems = { [Name in SectionName]: z.infer<(typeof sections)[Name]['item']> };
export type SectionLists = { [Name in SectionName]: SectionItems[Name][] };

export const SECTIONS: { readonly [Name in SectionName]: Section<SectionItems[Name]> } = sections;
export const SECTION_NAMES = Object.keys(SECTIONS) as readonly SectionName[];

type EventSection = {
  [Name in SectionName]: SectionItems[Name] extends { atMs: number } ? Name : never;
}[SectionName];

export const EVENT_SECTIONS = SECTION_NAMES.filter(
  (name): name is EventSection => SECTIONS[name].key === undefined,
);

/** Reports of older agents, and their outboxes, lack the sections of later protocols. */
export const sectionSchemas = Object.fromEntries(
  SECTION_NAMES.map((name) => {
    const { item, limit, sinceProtocol } = SECTIONS[name];
    const list = z.array<z.ZodType>(item).max(limit);
    return [name, sinceProtocol > 1 ? list.default([]) : list] as [string, z.ZodType];
  }),
) as { readonly [Name in SectionName]: z.ZodType<SectionLists[Name]> };
