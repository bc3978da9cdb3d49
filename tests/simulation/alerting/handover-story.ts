import { FAULTS } from './crashing-agent';
import { HandoverWorld, type Received, subjectOf } from './handover-world';

/** The limit that docs/reliability.md states, once the server and the node run and reach each other. */
const CLOSING_SECONDS = 300;

const EVENTS = 24;

/** Applies one random event. */
function disturb(world: HandoverWorld, below: (end: number) => number): string {
  const node = world.nodes[below(world.nodes.length)] ?? world.node;
  const fault = FAULTS[below(FAULTS.length)] ?? 'disk';
  const toggleFault = () => {
    if (node.faults.has(fault)) world.heal(node, fault);
    else node.faults.add(fault);
    return `${node.name} ${fault} ${node.faults.has(fault) ? 'fails' : 'recovers'}`;
  };
  const events: readonly (() => string)[] = [
    toggleFault,
    toggleFault,
    toggleFault,
    () => {
      world.crashesSender = below(3) === 0 ? 'before' : 'after';
      return `${toggleFault()}, sender crashes ${world.crashesSender} the next message`;
    },
    () => {
      node.process.crashesAfterChangeMs = [500, 1_500, 13_000][below(3)];
      return `${toggleFault()}, agent crashes ${node.process.crashesAfterChangeMs} ms after`;
    },
    () => {
      node.process.crash();
      return `${node.name} crashes`;
    },
    () => {
      node.isCut = !node.isCut;
      return `${node.name} is cut off: ${node.isCut}`;
    },
    () => {
      const wasUp = world.server.isUp;
      if (wasUp) world.server.statementsLeft = below(60);
      world.startServer();
      return wasUp ? 'server crashes' : 'server starts';
    },
    () => {
      world.isDiskFull = !world.isDiskFull;
      return `server disk is full: ${world.isDiskFull}`;
    },
  ];
  return events[below(events.length)]?.() ?? '';
}

interface Problem extends Pick<Received, 'by' | 'isUnconfirmed'> {
  readonly sinceMs: number;
}

/** What one channel's recipients know, and what they should not have received. */
class Recipient {
  /** By subject and alert. */
  readonly open = new Map<string, Map<string, Problem>>();
  readonly violations: string[] = [];
  readonly #world: HandoverWorld;

  constructor(world: HandoverWorld) {
    this.#world = world;
  }

  read({ by, message, isUnconfirmed }: Received): void {
    const moved = message.incidents.flatMap(({ changes }) =>
      changes.filter(({ text }) => text.startsWith('merged into')).map(subjectOf),
    );
    for (const { id, title, changes } of message.incidents) {
      for (const change of changes) {
        const subject = subjectOf(change);
        const alerts = this.open.get(subject) ?? new Map();
        this.open.set(subject, alerts);
        const violation =
          change.to === 'ok' || change.isGone
            ? this.#close(subject, id, title)
            : this.#open(
                subject,
                id,
                { by, sinceMs: change.sinceMs, isUnconfirmed },
                // The message that closes a duplicate must open the alert that continues it.
                change.from === 'ok' && !moved.includes(subject),
              );
        if (violation) this.violations.push(`${by} #${id} "${title}": ${violation}`);
      }
    }
  }

  /** Another sender may repeat an alert that it could not know of, and a crashed one its last message. */
  #open(subject: string, id: string, problem: Problem, isNew: boolean): string | undefined {
    const alerts = this.open.get(subject);
    const isRepeated = [...(alerts ?? [])].some(
      ([other, { by, sinceMs, isUnconfirmed }]) =>
        by === problem.by && sinceMs === problem.sinceMs && !(other === id && isUnconfirmed),
    );
    alerts?.set(id, problem);
    return isNew && isRepeated ? 'sent twice' : undefined;
  }

  #close(subject: string, id: string, title: string): string | undefined {
    const alerts = this.open.get(subject);
    const known = alerts?.get(id);
    alerts?.delete(id);
    if (title.includes('no longer monitored')) return 'is still monitored';
    if (known === undefined || alerts?.size || !FAULTS.some((one) => subject.endsWith(one)))
      return undefined;
    // An agent confirms a failure some time after it began.
    const healedMs = this.#world.healedMs.get(subject) ?? 0;
    return healedMs < known.sinceMs - 30_000 ? 'closed while its fault persists' : undefined;
  }
}

/** Ends every outage, and restarts whatever has crashed. */
function restore(world: HandoverWorld): void {
  world.isDiskFull = false;
  world.crashesSender = undefined;
  world.server.statementsLeft = Number.POSITIVE_INFINITY;
  world.startServer();
  for (const node of world.nodes) {
    node.isCut = false;
    node.process.crashesAfterChangeMs = undefined;
    node.start();
  }
}

/** Compares what recipients and the alert pages know with the faults that persist. */
async function findMismatches(world: HandoverWorld, recipients: readonly Recipient[]) {
  const faults = world.nodes.flatMap(({ name, faults }) => [...faults].map((f) => `${name} ${f}`));
  const mismatches = recipients.flatMap(({ open }) => [
    ...faults.filter((one) => !open.get(one)?.size).map((one) => `${one} is not notified`),
    ...[...open].flatMap(([subject, alerts]) =>
      alerts.size > (faults.includes(subject) ? 1 : 0)
        ? `${subject} has no closing message in #${[...alerts.keys()].join(', #')}`
        : [],
    ),
  ]);
  for (const { id, members } of await world.alerts()) {
    for (const member of members) {
      const subject = subjectOf(member);
      if (member.why.includes('pending')) mismatches.push(`#${id} ${subject}: ${member.why}`);
      if (member.severity !== 'ok' && !faults.includes(subject))
        mismatches.push(`#${id} ${subject} is still open`);
    }
  }
  return mismatches;
}

/**
 * Crashes agents and the server, cuts links and fails checks for about half an hour.
 * @returns the violated invariants, followed by the story if there are any
 */
export async function playHandoverStory(seed: number): Promise<readonly string[]> {
  const channels = ['ops', 'pager'];
  const groupWaitMs = seed % 3 === 0 ? 0 : 10_000;
  await using world = await HandoverWorld.start({
    ...{ seed, channels, groupWaitMs },
    nodes: seed % 2 === 0 ? 3 : 1,
  });
  for (const node of world.nodes) node.uploadDelayMs = seed % 4 < 2 ? 0 : 3_000;
  const below = (end: number) => Math.floor(world.random.next() * end);
  const recipients = new Map(channels.map((id) => [id, new Recipient(world)]));
  const story: string[] = [];
  const note = (text: string) => story.push(`${world.clock.nowMs() / 1_000} s ${text}`);
  let readCount = 0;
  const downUntilMs = new Map<string, number>();
  async function pass(seconds: number): Promise<void> {
    for (let left = seconds; left > 0; left--) {
      await world.pass(1);
      for (const one of world.received.slice(readCount)) {
        recipients.get(one.channelId)?.read(one);
        const titles = one.message.incidents.map(({ id, title }) => `#${id} ${title}`);
        note(`  ${one.by} to ${one.channelId}, ${one.message.kind}: ${titles.join('; ')}`);
      }
      readCount = world.received.length;
      restartAgents();
    }
  }
  /** A service manager usually restarts an agent at once, but its host may be down. */
  function restartAgents(): void {
    for (const node of world.nodes.filter(({ process }) => !process.isUp)) {
      const { crashedMs } = node.process;
      const key = `${node.name} ${crashedMs}`;
      if (!downUntilMs.has(key))
        downUntilMs.set(key, crashedMs + ([3, 3, 20, 70, 400][below(5)] ?? 0) * 1_000);
      if (world.clock.nowMs() < (downUntilMs.get(key) ?? 0)) continue;
      note(`${node.name} starts, after its crash at ${crashedMs / 1_000} s`);
      node.start();
    }
  }

  for (let count = 0; count < EVENTS; count++) {
    note(disturb(world, below));
    await pass([5, 20, 45, 100, 200][below(5)] ?? 0);
  }
  note('everything is restored');
  restore(world);
  await pass(CLOSING_SECONDS);
  const violations = await findMismatches(world, [...recipients.values()]);
  note('every fault recovers');
  for (const node of world.nodes) for (const fault of FAULTS) world.heal(node, fault);
  await pass(CLOSING_SECONDS);
  violations.push(...(await findMismatches(world, [...recipients.values()])));
  violations.push(...[...recipients.values()].flatMap((one) => one.violations));
  return violations.length === 0 ? [] : [...new Set(violations), '---', ...story];
}
