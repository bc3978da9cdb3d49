import { z } from 'zod';
import { type AlertRoute, alertRoute } from '@/common/alerting/alert-route';
import {
  type FallbackConfig,
  fallbackConfig,
  pushedChannel,
  pushedSilence,
} from './fallback-config';

/** The parsed fallback configuration. */
interface ParsedFallbackConfig {
  /** Undefined if the configuration is unusable. */
  readonly config: FallbackConfig | undefined;
  /**
   * Paths of unknown fields, such as `routes.2.matcher.tags`. Values are omitted because they may
   * be secret.
   */
  readonly unknown: readonly string[];
}

const parts = z.looseObject({
  routes: z.array(z.unknown()),
  silences: z.array(z.unknown()),
  channels: z.array(z.unknown()),
});

/**
 * Reads configuration from a possibly newer server, failing open. With unknown fields, a route
 * matches more and continues, a silence suppresses nothing, and a channel is omitted. Empty unknown
 * fields are ignored.
 */
export function readFallbackConfig(payload: unknown): ParsedFallbackConfig {
  const read = parts.safeParse(payload);
  if (!read.success) return { config: undefined, unknown: placesOf(read.error) };
  const { routes, silences, channels, ...rest } = read.data;
  const found = {
    routes: routes.map((one) => readPart(alertRoute, one)),
    silences: silences.map((one) => readPart(pushedSilence, one)),
    channels: channels.map((one) => readPart(pushedChannel, one)),
  };
  const config = fallbackConfig.safeParse({
    ...rest,
    routes: found.routes.flatMap(widened),
    silences: found.silences.flatMap(understood),
    channels: found.channels.flatMap(understood),
  });
  const unknown = Object.entries(found).flatMap(([name, list]) =>
    list.flatMap((one, at) => one.unknown.map((place) => `${name}.${at}.${place}`)),
  );
  return config.success
    ? { config: config.data, unknown }
    : { config: undefined, unknown: [...unknown, ...placesOf(config.error)] };
}

interface ReadPart<Part> {
  /** The part without unknown fields; undefined if the rest is invalid. */
  readonly part: Part | undefined;
  readonly unknown: readonly string[];
}

function readPart<Part>(schema: z.ZodType<Part>, payload: unknown): ReadPart<Part> {
  const read = schema.safeParse(payload);
  if (read.success) return { part: read.data, unknown: [] };
  const rest = structuredClone(payload);
  const unknown = read.error.issues.flatMap((issue) => {
    if (issue.code === 'unrecognized_keys') {
      const places = issue.keys.map((key) => [...issue.path, key]);
      return places.filter((place) => !isEmpty(takeOut(rest, place)));
    }
    // Drop the whole field or matcher clause, since a partial one would change its meaning.
    const place = issue.path.slice(0, issue.path[0] === 'matcher' ? 2 : 1);
    takeOut(rest, place);
    return [place];
  });
  return {
    part: schema.safeParse(rest).data,
    unknown: [...new Set(unknown.map((place) => place.join('.')))],
  };
}

function widened({ part, unknown }: ReadPart<AlertRoute>): readonly AlertRoute[] {
  if (part === undefined) return [];
  return [unknown.length === 0 ? part : { ...part, goesOn: true }];
}

function understood<Part>({ part, unknown }: ReadPart<Part>): readonly Part[] {
  return part === undefined || unknown.length > 0 ? [] : [part];
}

/** @returns the removed value */
function takeOut(from: unknown, place: readonly PropertyKey[]): unknown {
  const [name, ...rest] = place;
  if (typeof from !== 'object' || from === null || name === undefined) return from;
  const value: unknown = Reflect.get(from, name);
  if (rest.length > 0) return takeOut(value, rest);
  Reflect.deleteProperty(from, name);
  return value;
}

function isEmpty(value: unknown): boolean {
  return (
    value === null ||
    value === '' ||
    value === false ||
    (Array.isArray(value) && value.length === 0)
  );
}

function placesOf({ issues }: z.ZodError): readonly string[] {
  return issues.map(({ path }) => path.join('.'));
}
