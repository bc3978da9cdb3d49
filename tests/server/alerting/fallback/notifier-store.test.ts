import { expect, test } from 'vitest';
import { findNotifiers } from '@/server/alerting/fallback/notifier-store';
import { newPublicKey, startTestServer } from '../../../support/test-server';

test('five nodes per gossip zone receive channel secrets, regardless of what nodes claim', async () => {
  await using server = await startTestServer();
  const { prisma } = server.database;
  await prisma.zone.createMany({ data: [{ name: 'lan', hasGossip: true }, { name: 'islands' }] });
  const add = (zone: string, is: string, count: number) =>
    prisma.node.createMany({
      data: Array.from({ length: count }, (_, index) => {
        const id = `${zone}-${is}-${index}`;
        const self = { mayRelay: is === 'relay', isLone: is === 'lone', lastReportAt: new Date() };
        return { id, zone, hostname: id, name: id, publicKey: newPublicKey(), ...self };
      }),
    });
  const counted = async (start: string) =>
    [...(await findNotifiers(server.database)).keys()].filter((id) => id.startsWith(start)).length;

  await add('lan', 'relay', 3);
  await add('lan', 'lone', 20);
  await add('lan', 'plain', 3);
  await add('islands', 'lone', 20);
  expect([await counted('lan-relay'), await counted('lan-lone')]).toEqual([3, 2]);
  expect([await counted('lan-plain'), await counted('islands')]).toEqual([0, 20]);
  await prisma.node.updateMany({ where: { zone: 'lan' }, data: { mayRelay: true } });
  expect(await counted('lan')).toBe(5);
});
