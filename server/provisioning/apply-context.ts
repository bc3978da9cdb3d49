import { AppError } from '@/common/base/errors';
import type { ChannelServiceDeps } from '@/server/alerting/channels/channel-service';
import type { FleetNames } from '@/server/monitoring/fleet-name-queries';
import type { Actor } from '@/server/platform/actor';
import type { ChangeList } from './change-list';
import { type ConfigFile, invalidAt } from './config-file';
import type { Config } from './config-schema';

/** `database` is the transaction of the whole operation. */
export interface ApplyContext extends ChannelServiceDeps {
  readonly files: readonly ConfigFile[];
  readonly fleet: FleetNames;
  readonly changes: ChangeList;
  readonly by: Actor;
}

/** An item of a list in a file. */
export interface Located<Entry> extends Pick<ConfigFile, 'at' | 'secrets'> {
  readonly entry: Entry;
}

/** @returns undefined if no file has the section, which is then left unchanged */
export function entriesOf<Section extends 'channels' | 'routes' | 'silences'>(
  files: readonly ConfigFile[],
  section: Section,
): Located<NonNullable<Config[Section]>[number]>[] | undefined {
  if (files.every(({ config }) => config[section] === undefined)) return undefined;
  return files.flatMap(({ config, at, secrets }) =>
    (config[section] ?? []).map((entry, index) => ({
      entry,
      secrets,
      at: (...keys: PropertyKey[]) => at(section, index, ...keys),
    })),
  );
}

/** Adds a position to the errors of `work`. */
export async function locating<Result>(
  position: string,
  work: () => Result | Promise<Result>,
): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const isInput = AppError.is(error) && ['INVALID', 'CONFLICT', 'NOT_FOUND'].includes(error.code);
    throw isInput ? invalidAt(position, error.message) : error;
  }
}
