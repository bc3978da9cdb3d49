import { type ChannelEdit, type ChannelRow, channelEdit } from '@/common/alerting/channel';
import type { ChannelKindName } from '@/common/alerting/channels/channel-kind';
import {
  channelSettings,
  fieldsOf,
  parseChannelUrl,
} from '@/common/alerting/channels/channel-settings';
import { messageOf } from '@/common/base/errors';

/** Form values as typed. */
export interface ChannelFields {
  readonly name: string;
  readonly kind: ChannelKindName;
  /** Keyed by the channel type's field names. */
  readonly values: Readonly<Record<string, string>>;
  readonly severity: ChannelEdit['terms']['severity'];
  readonly tellsRecovery: boolean;
  readonly hourlyMax: string;
  readonly isOn: boolean;
}

export interface ChannelErrors {
  readonly name?: string;
  readonly hourlyMax?: string;
  /** Keyed by the channel type's field names. */
  readonly values: Readonly<Record<string, string>>;
}

export function channelFieldsOf(channel: ChannelRow | undefined): ChannelFields {
  const terms = channel?.terms;
  return {
    name: channel?.name ?? '',
    kind: channel?.kind ?? 'mail',
    values: channel?.values ?? {},
    severity: terms?.severity ?? 'warning',
    tellsRecovery: terms?.tellsRecovery ?? true,
    hourlyMax: String(terms?.hourlyMax ?? 60),
    isOn: channel?.isOn ?? true,
  };
}

/**
 * Builds the request and validation errors from the form.
 * @param channel the channel being edited
 */
export function channelOf(
  fields: ChannelFields,
  channel: ChannelRow | undefined,
): { readonly edit: ChannelEdit | undefined; readonly errors: ChannelErrors } {
  const { name, kind, values, severity, tellsRecovery, hourlyMax, isOn } = fields;
  const read = channelEdit.safeParse({
    ...(channel === undefined ? {} : { id: channel.id }),
    name,
    kind,
    values: filled(values, kind),
    terms: { severity, tellsRecovery, hourlyMax: Number(hourlyMax) },
    isOn,
  });
  const wrong = new Set(read.error?.issues.map(({ path }) => path.join('.')));
  const errors: ChannelErrors = {
    ...(wrong.has('name') && { name: 'Enter a name of at most 64 characters.' }),
    ...(wrong.has('terms.hourlyMax') && { hourlyMax: 'Enter a number from 1 to 10,000.' }),
    values: problemsOf(fields, channel),
  };
  const isWrong = !read.success || Object.keys(errors.values).length > 0;
  return { edit: isWrong ? undefined : read.data, errors };
}

/** Settings and templates, preserved when switching channel types. */
function filled(values: ChannelFields['values'], kind: ChannelKindName): Record<string, string> {
  const names = new Set(fieldsOf(kind).map((field) => field.name));
  const own = Object.entries(values).filter(([name, value]) => names.has(name) && value !== '');
  return Object.fromEntries(own);
}

/** A stored secret satisfies a required field. */
function problemsOf({ kind, values }: ChannelFields, channel: ChannelRow | undefined) {
  const read = channelSettings.safeParse({ kind, values: filled(values, kind) });
  const problems = (read.error?.issues ?? []).map(({ path, message }) => {
    return [String(path[1] ?? ''), message] as const;
  });
  return Object.fromEntries(
    problems.filter(([field]) => !isSecretUnchanged(field, { kind, values }, channel)),
  );
}

/** Whether a stored secret is left unchanged. */
export function isSecretUnchanged(
  field: string,
  { kind, values }: Pick<ChannelFields, 'kind' | 'values'>,
  channel: ChannelRow | undefined,
): boolean {
  const isStored = channel?.kind === kind && channel.secrets.includes(field);
  return isStored && (values[field] ?? '') === '';
}

/** @returns the settings parsed from a URL such as `slack://…`, or an error */
export function readLine(
  line: string,
): Pick<ChannelFields, 'kind' | 'values'> | { readonly problem: string } {
  try {
    return parseChannelUrl(line);
  } catch (error) {
    return { problem: messageOf(error) };
  }
}
