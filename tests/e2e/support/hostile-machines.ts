import { setTimeout as sleep } from 'node:timers/promises';
import type { FactValue } from '@/common/base/fact';
import { storable } from '@/common/base/text';
import type { EnrolmentFacts } from '@/common/protocol/enrolment';
import { Machine } from '../../server/ingest/enrolment/machine';
import { seriesOf, statusOf } from '../../server/ingest/test-agent';
import type { PersonApi } from './person-api';

export interface HostileMachines extends AsyncDisposable {
  readonly nodeIds: readonly string[];
}

/** Payloads that a node carries in all of its texts. */
const PER_NODE = 12;
const PATIENCE_MS = 180_000;

/** Whether the node at this index awaits approval. */
export const isPending = (at: number) => at % 4 === 2;

/**
 * Injects payloads through every regular input: hosts that enrol and report, and a user who edits,
 * invites and creates tokens.
 * @param url the server URL
 */
export async function openHostileMachines(
  url: string,
  call: PersonApi,
  payloads: readonly string[],
): Promise<HostileMachines> {
  await writeAsPerson(call, payloads);
  const machines: Machine[] = [];
  const groups = Array.from({ length: Math.ceil(payloads.length / PER_NODE) }, (_, at) =>
    payloads.slice(at * PER_NODE, (at + 1) * PER_NODE),
  );
  const nodeIds = await Promise.all(
    groups.map(async (own, at) => {
      const machine = new HostileMachine(own, `hostile${at}`);
      machines.push(machine);
      const nodeId = await admit(url, call, machine, isPending(at));
      if (at % 4 === 1) machines.push(await quarantine(url, machine));
      return nodeId;
    }),
  );
  return {
    nodeIds,
    async [Symbol.asyncDispose]() {
      await Promise.all(machines.map((machine) => machine[Symbol.asyncDispose]()));
    },
  };
}

/** Puts payloads in user-chosen names, truncated to the length of each field. */
async function writeAsPerson(call: PersonApi, payloads: readonly string[]): Promise<void> {
  for (const [at, text] of payloads.entries()) {
    const name = lineOf(text, 64);
    if (name === '') continue;
    await call('tokens.create', { name, scopes: ['nodes:read'], expiresInDays: 1 });
    if (at % PER_NODE !== 0) continue;
    await call('users.invite', { name, email: `h${at}@example.org`, role: 'viewer' });
  }
}

async function admit(
  url: string,
  call: PersonApi,
  machine: HostileMachine,
  needsApproval: boolean,
): Promise<string> {
  const [first = ''] = machine.own;
  const note = lineOf(first, 128);
  const asked = { note, needsApproval };
  const { joinString } = await call<{ joinString: string }>('enrolment.create', asked);
  const { nodeId } = await machine.join(joinString);
  machine.start(url);
  if (needsApproval) return nodeId;
  await machine.until('connected', PATIENCE_MS);
  machine.report();
  await machine.delivered();
  const displayName = lineOf(machine.own.join(' '), 128);
  await call('nodes.edit', { nodeId, displayName, groups: [], collectorIntervalsMs: {} });
  return nodeId;
}

/** Starts a clone named with another payload, so that both are quarantined. */
async function quarantine(url: string, machine: HostileMachine): Promise<Machine> {
  const hostname = cut(machine.own.at(-1), 255);
  const copy = machine.copy({ hostname, machineId: `${machine.machineId}copy` });
  copy.start(url);
  await Promise.all([machine.until('refused', PATIENCE_MS), copy.until('refused', PATIENCE_MS)]);
  return copy;
}

/** A host that uses a payload for every string. */
class HostileMachine extends Machine {
  readonly own: readonly string[];

  constructor(own: readonly string[], machineId: string) {
    super({ hostname: cut(own[0], 255), machineId });
    this.own = own;
  }

  override get facts(): EnrolmentFacts {
    const [first, second] = this.own;
    return {
      ...super.facts,
      ...{ os: cut(first, 128), kernel: cut(second, 128), hardware: cut(first, 128) },
      ...{ architecture: cut(first, 32), mac: cut(second, 32) },
      addresses: this.own.map((text) => cut(text, 64)),
    };
  }

  /** Sends a report with payloads in every field. */
  report(): void {
    const { sink } = this.uplink;
    const atMs = Date.now();
    const samples = this.own.map((text) => ({
      series: { ...seriesOf(cut(text, 200), { [cut(text, 60)]: cut(text, 250) }), help: text },
      value: 1,
    }));
    sink.samples(atMs, samples);
    for (const [index, text] of this.own.entries()) {
      const collector = `c${index}`;
      const words = { pack: cut(text, 64), summary: text, reason: text, fix: text };
      sink.status(statusOf(collector, { ...words, state: 'error', failures: 1 }));
      sink.facts(collector, factsOf(this.own, text));
      sink.event({ kind: 'collector-state', atMs, text });
    }
  }

  /** Waits until the server has acknowledged everything. */
  async delivered(): Promise<void> {
    // A report is closed every second, and an open one is not counted yet.
    await sleep(2_500);
    const endMs = performance.now() + PATIENCE_MS;
    while (this.uplink.status().outbox.reports > 0) {
      if (performance.now() > endMs) throw new Error(JSON.stringify(this.uplink.status()));
      await sleep(250);
    }
    const refused = this.log.lines.filter(({ message }) => message === 'report rejected');
    if (refused.length > 0) throw new Error(JSON.stringify(refused[0]));
  }
}

function factsOf(own: readonly string[], text: string): FactValue {
  return Object.fromEntries([...own.map((key) => [key, [key, { [key]: key }]]), ['x', text]]);
}

function cut(text: string | undefined, lengthMax: number): string {
  return (text ?? '').slice(0, lengthMax);
}

/** Adapts the text to a single-line input. */
function lineOf(text: string, lengthMax: number): string {
  return storable(text)
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, lengthMax)
    .trim();
}
