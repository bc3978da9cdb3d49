import type { ChannelEdit } from '@/common/alerting/channel';
import type { ChannelValues } from '@/common/alerting/channels/channel-kind';
import {
  type ChannelSettings,
  channelSettings,
  withoutSecrets,
} from '@/common/alerting/channels/channel-settings';
import { AppError } from '@/common/base/errors';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Sql } from '@/server/db/database';
import { findChannel, type StoredChannel } from './channel-store';

/** Fields that determine where a secret is sent. */
const PLACES = ['address', 'host', 'port', 'security', 'server'];

/** @throws {AppError} CONFLICT if this server lacks the key */
export function decryptChannel(
  seal: SecretCipher,
  { id, sealed }: Pick<StoredChannel, 'id' | 'sealed'>,
): ChannelSettings {
  const read = channelSettings.safeParse(seal.open(placeOf(id), sealed));
  if (read.success) return read.data;
  throw new AppError(
    'CONFLICT',
    'The channel settings are incompatible with this version. Enter them again.',
  );
}

export function encryptChannel(seal: SecretCipher, id: string, settings: ChannelSettings) {
  return seal.seal(placeOf(id), settings);
}

function placeOf(id: string): string {
  return `channel ${id}`;
}

/**
 * The edited settings, keeping omitted secrets.
 * @throws {AppError} INVALID for bad settings, or a kept secret whose destination changed
 */
function settingsOf(edit: ChannelEdit, before: ChannelSettings | undefined): ChannelSettings {
  const stored = before?.kind === edit.kind ? keptSecrets(edit.values, before) : {};
  const read = channelSettings.safeParse({
    kind: edit.kind,
    values: { ...stored, ...edit.values },
  });
  if (!read.success) {
    throw new AppError('INVALID', read.error.issues.map(({ message }) => message).join(' '));
  }
  return read.data;
}

export function isOtherDestination(values: ChannelValues, before: ChannelValues): boolean {
  return PLACES.some((name) => (values[name] ?? '') !== (before[name] ?? ''));
}

function keptSecrets(values: ChannelValues, before: ChannelSettings): ChannelValues {
  const left = withoutSecrets(before).secrets.filter((name) => !Object.hasOwn(values, name));
  if (isOtherDestination(values, before.values) && left.length > 0) {
    throw new AppError(
      'INVALID',
      `The destination changed. Enter the secrets again (${left.join(', ')}).`,
    );
  }
  return Object.fromEntries(left.map((name) => [name, before.values[name] ?? '']));
}

/**
 * The channel with an edit applied.
 * @throws {AppError} the errors of `settingsOf`; NOT_FOUND for an unknown channel
 */
export async function editedChannel(sql: Sql, seal: SecretCipher, edit: ChannelEdit) {
  const before = edit.id === undefined ? undefined : await findChannel(sql, edit.id);
  if (edit.id !== undefined && before === undefined) throw missingChannel(edit.id);
  // Settings that cannot be decrypted can still be replaced.
  const old = before === undefined ? undefined : tryDecryptChannel(seal, before);
  return { before, settings: settingsOf(edit, old) };
}

/** @returns undefined if this server lacks the key */
export function tryDecryptChannel(
  seal: SecretCipher,
  channel: StoredChannel,
): ChannelSettings | undefined {
  try {
    return decryptChannel(seal, channel);
  } catch (error) {
    if (AppError.is(error)) return undefined;
    throw error;
  }
}

export function missingChannel(id: string): AppError {
  return new AppError('NOT_FOUND', `Channel ${id} not found.`);
}
