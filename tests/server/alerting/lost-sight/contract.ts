import { expect } from 'vitest';
import type { AlertMessage } from '@/common/alerting/alert-message';

/** One way to lose sight of a failing subject. Each step returns the messages that follow it. */
export interface LostSight {
  /** What the notification must say about the loss. */
  readonly words: RegExp;
  fail(): Promise<readonly AlertMessage[]>;
  lose(): Promise<readonly AlertMessage[]>;
  restart(): Promise<readonly AlertMessage[]>;
  regain(): Promise<readonly AlertMessage[]>;
  repair(): Promise<readonly AlertMessage[]>;
}

/** The loss is notified once, and the open alert ends only with an observed recovery. */
export async function expectLostSightContract(way: LostSight): Promise<void> {
  const open = new Set<string>();
  const after = async (step: () => Promise<readonly AlertMessage[]>) => {
    const incidents = (await step()).flatMap((message) => message.incidents);
    for (const { id, closedMs } of incidents) open[closedMs === null ? 'add' : 'delete'](id);
    const changes = incidents.flatMap((incident) => incident.changes);
    expect(changes.filter(({ isGone }) => isGone)).toEqual([]);
    return incidents.map(({ title, changes }) => `${title} ${changes.map(({ text }) => text)}`);
  };
  expect(await after(way.fail)).toHaveLength(1);
  const [alert] = open;

  expect(await after(way.lose)).toEqual([expect.stringMatching(way.words)]);
  expect(await after(way.restart)).toEqual([]);
  expect(open).toContain(alert);

  await after(way.regain);
  expect([...open]).toEqual([alert]);
  expect(await after(way.repair)).toHaveLength(1);
  expect([...open]).toEqual([]);
}
