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
  /** A base64 key, or the content of a key file. */
  readonly text: string;
  /** The zone's public master key. Defaults to the one in `text`, then to the existing one. */
  readonly masterKey: Uint8Array | undefined;
}

export interface InstalledKey {
  readonly zone: string;
  readonly file: string;
  /** A running agent has loaded the key. */
  readonly applied: boolean;
}

export interface ZoneCommandContext extends CommandTools {
  readonly options: CommonOptions & { readonly zone?: string | undefined };
}

interface Given extends ZoneCommandContext {
  readonly options: ZoneCommandContext['options'] & { readonly erase: boolean };
}

/** The location of the selected zone's keys, and the running agent, if any. */
export async function zoneKeyLocation(given: ZoneCommandContext) {
  const { dataDirectory, zone: configured } = loadConfig({ ...given, flags: agentFlags(given) });
  const client = await runningAgent(given);
  const zone = given.options.zone ?? (await zoneOf(client)) ?? (configured || DEFAULT_ZONE);
  return { client, dataDirectory, file: keyFilePath(dataDirectory, zone), zone };
}

/**
 * Writes a zone key file and makes the running agent reload it.
 * @param make called once all preconditions hold
 * @throws {AppError} CONFLICT if a key already exists, INVALID for an invalid key
 */
export async function installZoneKey(given: Given, make: () => NewKey): Promise<InstalledKey> {
  const { client, dataDirectory, file, zone } = await zoneKeyLocation(given);
  if (existsSync(file) && !given.options.erase) {
    throw new AppError('CONFLICT', `${file} already exists. Use --erase to replace it.`);
  }
  const { text, masterKey } = make();
  const keys = parseKeyFile(text, zone, 'The input');
  // Replacing the encryption key keeps the master key.
  const before = readKeyFileIfSound(dataDirectory, zone)?.masterKey;
  const master = masterKey ?? keys.masterKey ?? before;
  writeKeyFile(dataDirectory, zone, { ...keys, masterKey: master });
  await client?.reloadZoneKey(zone);
  return { zone, file, applied: client !== undefined };
}

async function zoneOf(client: LocalClient | undefined): Promise<string | undefined> {
  return (await client?.cluster())?.zone;
}
