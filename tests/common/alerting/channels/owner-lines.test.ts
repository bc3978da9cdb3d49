import { expect, test } from 'vitest';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { ownerLines } from '@/common/alerting/channels/text/owner-lines';
import { writeMessage } from '@/common/alerting/channels/write-message';
import { aChange, aMessage, anIncident } from './messages';

test.each(Object.values(CHANNEL_KINDS))('$name sends the owner and note of a node', ({ name }) => {
  const changes = [aChange({ nodeOwner: 'Database team', nodeNote: 'Fail over\nfirst' })];
  const message = aMessage({ incidents: [anIncident({ changes })] });
  const sent = JSON.stringify(
    writeMessage({ kind: name, values: { command: '/bin/true' } }, message),
  );
  expect(sent).toContain('Database team');
  expect(sent).toContain('Fail over first');
});

test('nodes with the same owner share a line, and recovered nodes have none', () => {
  const changes = [
    ...['a', 'a', 'b', 'c', 'd'].map((nodeName) => aChange({ nodeName, nodeOwner: 'Shop' })),
    aChange({ nodeName: 'e', nodeOwner: 'Data', nodeNote: 'Replica' }),
    aChange({ nodeName: 'f', nodeOwner: 'Mail', to: 'ok' }),
    aChange({ nodeName: 'g' }),
  ];
  expect(ownerLines(anIncident({ changes }))).toEqual([
    'Owner of a, b, c and 1 more: Shop',
    'Owner of e: Data',
    'Note on e: Replica',
  ]);
});
