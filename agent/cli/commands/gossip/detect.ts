import { z } from 'zod';
import type { LocalClient } from '@/agent/api/local/local-client';
import { chooseSeed } from '@/agent/cluster/choose-seed';
import type { ClusterStatus, DetectedMember, JoinResponse } from '@/agent/cluster/cluster-api';
import { defineCommand } from '../../define-command';
import { joinText } from '../../format/join-text';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';
import type { Output } from '../../output';
import { timeoutOption } from '../../timeout-option';
import { UsageError } from '../../usage-error';

const TIMEOUT_MS_MIN = 100;
const TIMEOUT_MS_MAX = 60_000;

export default defineCommand({
  path: 'gossip detect',
  summary: 'Discover agents on the local network. Exits 2 if none are found.',
  options: {
    autoJoin: z.boolean().default(false).describe('Join a discovered agent, preferably a relay.'),
    timeout: timeoutOption(5_000),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, agent, out }) {
    if (options.timeout < TIMEOUT_MS_MIN || options.timeout > TIMEOUT_MS_MAX) {
      throw new UsageError('--timeout: expected 0.1 to 60 seconds.');
    }
    const client = await agent();
    return negativeResult(out, async () => {
      out.progress('looking for agents on the local network');
      const found = (await client.detectMembers(options.timeout)).toSorted(byZoneAndName);
      const cluster = await client.cluster();
      const joined = options.autoJoin ? await joinBest(client, found, cluster.zone) : null;
      if (options.json) out.json({ found, joined });
      else if (found.length === 0) out.line(whyNone(cluster));
      else await print(out, found, joined);
      const isDone = options.autoJoin ? joined?.answer.joined === true : found.length > 0;
      return isDone ? 0 : 2;
    });
  },
});

interface JoinedBest {
  readonly seed: DetectedMember;
  readonly answer: JoinResponse;
}

function byZoneAndName(one: DetectedMember, other: DetectedMember): number {
  return (
    one.zone.localeCompare(other.zone) ||
    one.name.localeCompare(other.name, 'en', { numeric: true }) ||
    one.address.localeCompare(other.address)
  );
}

/** Agents with another key receive the request but cannot decrypt it. */
function whyNone({ isSealed, zone }: ClusterStatus): string {
  const remedy = 'install the key with "opsbro zone key import".';
  return isSealed
    ? `No agent responded. None is running, or they use a different key for zone ${zone}; ${remedy}`
    : `No agent on this host responded. Discovery on other hosts requires the key for zone ${zone}: ${remedy}`;
}

async function joinBest(
  client: LocalClient,
  found: readonly DetectedMember[],
  zone: string,
): Promise<JoinedBest | null> {
  const seed = chooseSeed(found, zone);
  return seed === undefined ? null : { seed, answer: await client.joinMembers(seed.address) };
}

async function print(
  out: Output,
  found: readonly DetectedMember[],
  joined: JoinedBest | null,
): Promise<void> {
  await out.table({
    columns: [{ title: 'name' }, { title: 'zone' }, { title: 'address' }, { title: 'relay' }],
    rows: found.map((each) => [each.name, each.zone, each.address, each.isRelay ? 'relay' : '']),
  });
  if (joined !== null) {
    out.line(joinText(`${joined.seed.name} at ${joined.seed.address}`, joined.answer, out));
  }
}
