import { z } from 'zod';
import type { LocalClient } from '@/agent/api/local/local-client';
import { AppError } from '@/common/base/errors';
import type { CommandTools, CommonOptions } from './define-command';
import { joinText } from './format/join-text';
import { openConfig } from './open-config';
import type { Output } from './output';
import { runningAgent } from './running-agent';

const CHOICES = ['groups', 'seeds', 'gossip.seeds'] as const;

export const listArgument = z
  .enum(CHOICES, 'expected groups or seeds')
  .describe('List setting: groups or seeds.');

export type ListSetting = (typeof CHOICES)[number];

export interface ListEdit {
  readonly list: ListSetting;
  readonly change: 'add' | 'remove';
  readonly word: string;
}

/**
 * Adds or removes an item of a list setting in the configuration file and, where possible, in the
 * running agent.
 */
export async function editList(
  given: CommandTools & { readonly options: CommonOptions },
  { list, change, word }: ListEdit,
): Promise<void> {
  const { out } = given;
  const file = openConfig(given);
  const key = list === 'groups' ? 'groups' : 'gossip.seeds';
  const isNew = change === 'add' ? file.add(key, word) : file.remove(key, word);
  if (isNew) file.write();
  const changed = change === 'add' ? `added ${word} to` : `removed ${word} from`;
  const unchanged = `${word} is ${change === 'add' ? 'already' : 'not'} in`;
  out.line(`${file.path}: ${isNew ? changed : unchanged} ${key}.`);
  const client = await runningAgent(given).catch((cause: unknown) => {
    if (!AppError.is(cause)) throw cause;
    const message = `The change is saved but not applied, so run this command again. ${cause.message}`;
    throw new AppError(cause.code, message, { cause });
  });
  if (client === undefined)
    out.line('The agent is not running. The change applies at its next start.');
  else if (key === 'groups') {
    await (change === 'add' ? client.addGroup(word) : client.removeGroup(word));
    out.line('Applied to the running agent.');
  } else await applySeed(client, change, word, out);
}

async function applySeed(
  client: LocalClient,
  change: ListEdit['change'],
  seed: string,
  out: Output,
): Promise<void> {
  if (change === 'remove') {
    out.line('Restart the agent to apply the removal.');
    return;
  }
  const { state, reason } = await client.cluster();
  if (state === 'on') out.line(joinText(seed, await client.joinMembers(seed), out));
  else out.line(reason);
}
