import { existsSync } from 'node:fs';
import type { LocalClient } from '@/agent/api/local/local-client';
import {
  keyFilePath,
  parseKeyFile,
  readKeyFileIfSound,
  writeKeyFile,
} from '@/agent/cluster/transport/key-file';
import { loadConfig } from '@/agent/config/load-config';
import { AppError } from '@/common/base/errors';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { agentFlags } from './agent-flags';
import type { CommandTools, CommonOptions } from './define-command';
import { runningAgent } from './running-agent';

export interface NewKey {
  /** A key in base64, or what a whole key file holds. */
  readonly text: string;
  /** The public half of the zone's master key; undefined for what the text says, else for what it was. */
  readonly masterKey: Uint8Array | undefined;
}

export interface InstalledKey {
  readonly zone: string;
  readonly file: string;
  /** An agent runs and has read it. */
  readonly applied: boolean;
}

export interface ZoneGiven extends CommandTools {
  readonly options: CommonOptions & { readonly zone?: string | undefined };
}

interface Given extends ZoneGiven {
  readonly options: ZoneGiven['options'] & { readonly erase: boolean };
}

/** Where the keys of the zone lie that is meant, and the agent that reads them, if one runs. */
export async function zoneKeyLocation(given: ZoneGiven) {
  const { dataDirectory, zone: configured } = loadConfig({ ...given, flags: agentFlags(given) });
  const client = await runningAgent(given);
  const zone = given.options.zone ?? (await zoneOf(client)) ?? (configured || DEFAULT_ZONE);
  return { client, dataDirectory, file: keyFilePath(dataDirectory, zone), zone };
}

/**
 * Writes the key of a zone into its file, and has the agent that runs read it.
 * @param make is asked once it is clear that nothing is in the way
 * @throws {AppError} CONFLICT for a key that is there already, INVALID for what is none
 */
export async function installZoneKey(given: Given, make: () => NewKey): Promise<InstalledKey> {
  const { client, dataDirectory, file, zone } = await zoneKeyLocation(given);
  if (existsSync(file) && !given.options.erase) {
    throw new AppError('CONFLICT', `${file} already exists. Use --erase to replace it.`);
  }
  const { text, masterKey } = make();
  const keys = parseKeyFile(text, zone, 'The input');
  // Who may send members away does not change with the key that they seal with.
  const before = readKeyFileIfSound(dataDirectory, zone)?.masterKey;
  const master = masterKey ?? keys.masterKey ?? before;
  writeKeyFile(dataDirectory, zone, { ...keys, masterKey: master });
  await client?.reloadZoneKey(zone);
  return { zone, file, applied: client !== undefined };
}

async function zoneOf(client: LocalClient | undefined): Promise<string | undefined> {
  return (await client?.cluster())?.zone;
}
