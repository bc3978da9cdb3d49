import { seededRandom } from '@/common/base/random';
import { AwayZone, Reader, type ZoneAgent } from './fallback-zone';

const CHECKS = ['linux.disks', 'linux.memory'];

/**
 * Simulates two hours of failing and recovering checks, successive agent crashes and restarts, an
 * unreliable receiver and server outages.
 */
async function tell(seed: number): Promise<{ zone: AwayZone; reader: Reader }> {
  const random = seededRandom(seed);
  const below = (end: number) => Math.floor(random.next() * end);
  const zone = new AwayZone(5, 3);
  const reader = new Reader();
  await zone.pass(10);
  const anybody = () => zone.agent(1 + below(5));
  const events: readonly (() => void)[] = [
    () => anybody().fail(CHECKS[below(2)] ?? ''),
    () => anybody().heal(CHECKS[below(2)] ?? ''),
    () => {
      if (zone.agents.every(({ isUp }) => isUp)) anybody().kill();
      else for (const agent of zone.agents) agent.revive();
    },
    () => {
      zone.isServerUp = below(4) === 0;
    },
    () => {
      const is = below(3) === 0 ? 'failed' : 'delivered';
      zone.receiver = () => is;
    },
  ];
  for (let count = 0; count < 60; count++) {
    events[below(events.length)]?.();
    await zone.pass(60 + below(120) + 0.5);
    reader.read(zone.sent.splice(0));
  }
  return { zone, reader };
}

/** Restores everything and waits for the recovery notifications. */
async function settle(zone: AwayZone, reader: Reader): Promise<void> {
  zone.isServerUp = false;
  zone.receiver = () => 'delivered';
  const heal = (agent: ZoneAgent) => {
    agent.revive();
    for (const check of CHECKS) agent.heal(check);
  };
  zone.agents.forEach(heal);
  await zone.pass(2_400);
  reader.read(zone.sent.splice(0));
}

/**
 * @returns inconsistent notifications, and problems that recipients still consider open at the end
 */
export async function playAwayStory(seed: number): Promise<readonly string[]> {
  const { zone, reader } = await tell(seed);
  await settle(zone, reader);
  // Flush every delivered notification to disk before continuing.
  await zone.end();
  return [...reader.faults, ...reader.wrong.keys()];
}
