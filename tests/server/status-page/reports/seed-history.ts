import type { TestServer } from '../../../support/test-server';

/** Stores the states of a monitor or `role:ID` by their start time, as if it last ran at `checkedMs`. */
export async function seedHistory(
  { database }: TestServer,
  name: string,
  states: Record<string, string>,
  checkedMs: number,
): Promise<void> {
  const events = Object.entries(states).map(([at, state]) => ({ at: new Date(at), state }));
  const status = { state: events.at(-1)?.state, checkedMs, expiresMs: checkedMs + 180_000 };
  await database.prisma.monitor.create({
    data: { name, token: name, status, events: { createMany: { data: events } } },
  });
}
