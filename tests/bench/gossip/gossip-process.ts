/**
 * Standalone gossip for one agent on real sockets, to compare its cost with Serf. Input lines:
 * `join <address>`, `tell <word>`, `leave`. Output lines: `<what> <name>`.
 *
 *     node gossip-process.mjs <name> <host> <folder> <plain|lan>
 */
import { createInterface } from 'node:readline';
import { LAN } from '@/agent/cluster/gossip/config';
import { PLAIN_SWIM } from '../../simulation/plain-swim';
import { openRealGossip } from '../../support/real-gossip';

const [name = '', host = '', folder = '', preset = ''] = process.argv.slice(2);

function say(what: string, whom: string): void {
  process.stdout.write(`${what} ${whom}\n`);
}

const { gossip } = await openRealGossip({
  ...{ name, folder, listen: { host, port: 6768 } },
  config: preset === 'plain' ? PLAIN_SWIM : LAN,
});
gossip.onChange(({ change, name: whom }) => say(change === 'returned' ? 'joined' : change, whom));
gossip.onEvent(({ payload }) => say('event', payload));
gossip.start();
createInterface({ input: process.stdin })
  .on('line', (line) => {
    const [verb, word = ''] = line.split(' ');
    if (verb === 'join') gossip.join(word, () => undefined);
    if (verb === 'tell') gossip.sendEvent('bench', word);
    if (verb === 'leave') gossip.leave(() => undefined);
  })
  .on('close', () => process.exit(0));
say('up', name);
