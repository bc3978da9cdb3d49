import { channelTerms } from '@/common/alerting/alert-route';
import type { ChannelEdit } from '@/common/alerting/channel';
import type { ChannelKindName, ChannelValues } from '@/common/alerting/channels/channel-kind';
import {
  type ChannelSettings,
  channelSettings,
  fieldsOf,
} from '@/common/alerting/channels/channel-settings';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import { createChannelService } from '@/server/alerting/channels/channel-service';
import { listChannels } from '@/server/alerting/channels/channel-store';
import {
  decryptChannel,
  isOtherDestination,
  tryDecryptChannel,
} from '@/server/alerting/channels/channel-values';
import type { Sql } from '@/server/db/database';
import { type ApplyContext, entriesOf, type Located, locating } from './apply-context';
import { invalidAt, referenceKey } from './config-file';
import { type ChannelEntry, unknownKey } from './config-schema';

export async function exportChannels(sql: Sql, seal: SecretCipher): Promise<object[]> {
  const channels = await listChannels(sql);
  return Promise.all(
    channels.map((one) =>
      locating(`Channel “${one.name}”`, () => exported({ ...one, ...decryptChannel(seal, one) })),
    ),
  );
}

function hiddenFields(kind: ChannelKindName): string[] {
  return fieldsOf(kind)
    .filter(({ isSecret, isSensitive }) => isSecret || isSensitive)
    .map(({ name }) => name);
}

function exported({ name, kind, values, terms, isOn }: ChannelEdit): object {
  const hidden = hiddenFields(kind);
  const settings = Object.entries(values).map(([key, value]) => [
    key,
    hidden.includes(key) ? { stored: true } : value,
  ]);
  return {
    name,
    type: kind,
    settings: Object.fromEntries(settings),
    enabled: isOn,
    min_severity: terms.severity,
    send_resolved: terms.tellsRecovery,
    hourly_limit: terms.hourlyMax,
  };
}

export async function applyChannels(context: ApplyContext): Promise<void> {
  const { database, files, seal, changes, by } = context;
  const channels = await listChannels(database);
  const positions = new Map<string, string>();
  for (const located of entriesOf(files, 'channels') ?? []) {
    const { entry, at } = located;
    const { name, type: kind } = entry;
    if (positions.has(name))
      throw invalidAt(at(), `Channel “${name}” is already defined at ${positions.get(name)}.`);
    positions.set(name, at());
    const stored = channels.find((one) => one.name === name);
    const old = stored && tryDecryptChannel(seal, stored);
    const values = valuesOf(located, old);
    const terms = channelTerms.parse({
      severity: entry.min_severity,
      tellsRecovery: entry.send_resolved,
      hourlyMax: entry.hourly_limit,
    });
    const edit = { id: stored?.id, name, kind, values, terms, isOn: entry.enabled };
    const before = stored && exported({ ...stored, kind, values: {}, ...old });
    const replaced = hiddenFields(kind)
      .filter((key) => old?.values[key] && values[key] && old.values[key] !== values[key])
      .map((key) => `settings.${key}: (secret) → (new secret)`);
    if (!changes.needsSave({ kind: 'channel', name }, before, exported(edit), replaced)) continue;
    // The service would keep a secret that is omitted.
    const cleared = Object.fromEntries(hiddenFields(kind).map((key) => [key, '']));
    await locating(at(), () =>
      createChannelService(context).save({ ...edit, values: { ...cleared, ...values } }, by),
    );
  }
}

/** Runs after the routes, which may have stopped using a channel. */
export async function pruneChannels(context: ApplyContext): Promise<void> {
  const { database, files, changes, by } = context;
  const file = files.find(({ config }) => config.channels !== undefined);
  if (file === undefined) return;
  const listed = new Set(entriesOf(files, 'channels')?.map(({ entry }) => entry.name));
  for (const { id, name } of await listChannels(database)) {
    if (listed.has(name) || !changes.needsDelete({ kind: 'channel', name })) continue;
    await locating(`${file.at('channels')}: Cannot delete channel “${name}”`, () =>
      createChannelService(context).remove(id, by),
    );
  }
}

function valuesOf(located: Located<ChannelEntry>, old: ChannelSettings | undefined): ChannelValues {
  const { entry, at } = located;
  const kind = entry.type;
  const stored = old?.kind === kind ? old.values : {};
  const given = Object.fromEntries(
    Object.keys(entry.settings).map((key) => [key, settingOf(located, key, stored)]),
  );
  const read = channelSettings.safeParse({ kind, values: given });
  if (!read.success) {
    const [issue] = read.error.issues;
    const key = String(issue?.path.at(-1));
    throw invalidAt(at('settings', key), `settings.${key}: ${issue?.message}`);
  }
  const { values } = read.data;
  const [reused] =
    Object.entries(entry.settings).find(
      ([, value]) => typeof value !== 'string' && 'stored' in value,
    ) ?? [];
  if (reused !== undefined && isOtherDestination(values, stored)) {
    throw invalidAt(
      at('settings', reused),
      `settings.${reused}: the destination changed, so the stored value cannot be reused. ${SUPPLY}`,
    );
  }
  return values;
}

const SUPPLY = 'Use { env: NAME } or { file: PATH }.';

function settingOf(
  { entry, at, secrets }: Located<ChannelEntry>,
  key: string,
  stored: ChannelValues,
): string {
  const fail = (message: string): never => {
    throw invalidAt(at('settings', key), `settings.${key}: ${message}`);
  };
  const fields = fieldsOf(entry.type);
  const field =
    fields.find(({ name }) => name === key) ??
    fail(
      unknownKey(
        key,
        fields.map(({ name }) => name),
      ),
    );
  const value = entry.settings[key] ?? '';
  if (typeof value === 'string')
    return field.isSecret ? fail(`a secret cannot be written in this file. ${SUPPLY}`) : value;
  if ('stored' in value)
    return (
      stored[key] ??
      fail(`no value is stored for the ${entry.type} channel “${entry.name}”. ${SUPPLY}`)
    );
  return (
    secrets[referenceKey(value)]?.trim() || fail(`${referenceKey(value)} is empty or not set.`)
  );
}
