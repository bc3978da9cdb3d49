import { type ChildProcess, fork } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { bundledProgram } from '../support/bundled-program';
import { AttackedZone } from './attacked-zone';
import { fuzzDecoders } from './fuzzed-decoders';
import {
  atMost,
  distribution,
  type Finding,
  type GoalOptions,
  none,
  noted,
  percentile,
  within,
} from './goal';
import type { JunkOrder, JunkReport } from './gossip-junk-program';
import type { VictimStatus } from './gossip-victim-program';
import { answerOf } from './support/program';

export interface HostilePacketsOptions extends GoalOptions {
  /** Inputs per decoder. */
  readonly inputs: number;
  readonly streams: number;
  readonly junkPerSecond: number;
  readonly holdMs: number;
}

const PROBE_MS_MAX = 100;
/** With fewer probes, one host stall loses 1%, so their p99 covers only answered probes. */
const PROBES_MIN = 1_000;
const FEW_LOST_PERCENT_MAX = 75;
const GROWTH_MIB_MAX = 20;
/** An agent trims its heap after 15 s idle, and checks every 15 s. */
const REST_MS_MAX = 35_000;
/** A million streams take half of this. */
const STREAMS_MS_MAX = 900_000;
const MIB = 1024 * 1024;

/** Verifies that junk from outsiders or insiders only increments counters. */
export async function runHostilePackets(options: HostilePacketsOptions): Promise<Finding[]> {
  return [...(await fuzzDecoders(options, options.inputs)), ...(await floodMember(options))];
}

async function floodMember(options: HostilePacketsOptions): Promise<Finding[]> {
  const { folder, holdMs, streams: count, junkPerSecond, say, seed } = options;
  const zone = new AttackedZone();
  let junk: ChildProcess | undefined;
  try {
    await zone.open(folder);
    const before = await zone.status();
    const program = await bundledProgram('tests/lab/gossip-junk-program.ts');
    const words = [before.port, seed].map(String);
    junk = fork(program, words, { execArgv: [], stdio: 'inherit' });
    await answerOf(junk);
    const datagrams = { kind: 'datagrams', perSecond: junkPerSecond, holdMs } as const;
    const streams = { kind: 'streams', count, holdMs: STREAMS_MS_MAX } as const;
    const findings = [
      ...(await flood(zone, junk, datagrams, say)),
      ...(await flood(zone, junk, streams, say)),
    ];
    const after = await restedStatus(zone, before.rssBytes);
    return [
      ...findings,
      none('that got through to the protocol', after.others),
      none('changes of members and events, at any of three', after.changes - before.changes),
      atMost('growth of memory', (after.rssBytes - before.rssBytes) / MIB, GROWTH_MIB_MAX, 'MiB'),
    ];
  } finally {
    junk?.kill();
    zone.close();
  }
}

async function flood(
  zone: AttackedZone,
  junk: ChildProcess,
  order: JunkOrder,
  say: GoalOptions['say'],
): Promise<Finding[]> {
  const { kind } = order;
  const before = await zone.status();
  const [report, tripsMs] = await zone.probedDuring(() => answerOf<JunkReport>(junk, order));
  const after = await zone.status();
  const { sent, elapsedMs, answerBytes } = report;
  say(`${sent.toLocaleString('en')} ${kind} in ${Math.round(elapsedMs)} ms`);
  const dropped = droppedSince(before, after);
  const total = dropped.reduce((sum, [, count]) => sum + count, 0);
  const causes = dropped.map((entry) => entry.join(' ')).join(', ');
  // Only frames encrypted with the zone key can count as malformed.
  if (!causes.includes('malformed')) throw new Error(`no ${kind} were opened: ${causes}`);
  const busyPercent = Math.round(((after.cpuMs - before.cpuMs) / elapsedMs) * 100);
  const unheard = Math.max(0, sent - (after.streamsIn - before.streamsIn));
  return [
    noted(`${kind} sent`, `${sent}, ${Math.round((sent / elapsedMs) * 1_000)} each second`),
    ...(kind === 'streams' ? [none('that were not accepted', unheard)] : []),
    noted('counted as dropped', `${total}: ${causes}`),
    none(`bytes sent back for ${kind}`, answerBytes),
    ...probeFindings(tripsMs),
    noted(
      'what it cost',
      `${busyPercent} % of a core, then ${Math.round(after.rssBytes / MIB)} MiB`,
    ),
  ];
}

function probeFindings(tripsMs: readonly number[]): Finding[] {
  const answeredMs = tripsMs.filter(Number.isFinite);
  const lostPercent = 100 * (1 - answeredMs.length / tripsMs.length);
  const lostPercentMax = tripsMs.length < PROBES_MIN ? FEW_LOST_PERCENT_MAX : 1;
  const judgedMs = tripsMs.length < PROBES_MIN ? answeredMs : tripsMs;
  return [
    within('round trip of a probe meanwhile, p99', percentile(judgedMs, 99), PROBE_MS_MAX),
    atMost(`of ${tripsMs.length} probes, never answered`, lostPercent, lostPercentMax, '%'),
    noted('round trips of the others', distribution(answeredMs, 'ms')),
  ];
}

/** Garbage collection needs time to release the memory used by the flood, if it does at all. */
async function restedStatus(zone: AttackedZone, rssBytesBefore: number): Promise<VictimStatus> {
  const endMs = performance.now() + REST_MS_MAX;
  let status = await zone.status();
  while (status.rssBytes - rssBytesBefore > GROWTH_MIB_MAX * MIB && performance.now() < endMs) {
    await sleep(500);
    status = await zone.status();
  }
  return status;
}

function droppedSince(before: VictimStatus, after: VictimStatus): (readonly [string, number])[] {
  return Object.entries(after.dropped)
    .map(([cause, count]) => [cause, count - (before.dropped[cause] ?? 0)] as const)
    .filter(([, count]) => count > 0);
}
