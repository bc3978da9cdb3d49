import { z } from 'zod';
import { fetchText, type TextRequest } from '@/agent/collectors/network/fetch-text';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { parseJson } from '@/common/base/json';
import { reasonText } from './item';

/** A connection to this host's pveproxy. */
export interface Api extends Required<Pick<TextRequest, 'pool' | 'signal'>> {
  /** `https://127.0.0.1:8006` */
  readonly origin: string;
  /** `USER@REALM!NAME=SECRET` */
  readonly token: string;
}

/** The token was rejected, or lacks a privilege. */
export class AccessDeniedError extends Error {}

/** Perl encodes a number as a string once it has been used as one. */
export const numeric = z.union([
  z.number(),
  z.boolean().transform(Number),
  z
    .string()
    .regex(/^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i)
    .transform(Number),
]);

/** Likewise, a name such as `100` can arrive as a number. */
export const textual = z.union([z.string(), z.number().transform(String)]);

type Query = Readonly<Record<string, string | number>>;

const BYTES_MAX = 16 * 1_048_576;
const PAGE_SIZE = 2_000;
const PAGES_MAX = 100;

/** @throws {ServiceError} {@link AccessDeniedError} */
export async function get<Form extends z.ZodType>(
  { origin, token, ...connection }: Api,
  path: string,
  form: Form,
  query: Query = {},
): Promise<z.output<Form>> {
  const search = Object.entries(query)
    .map(([key, value]) => `${key}=${encodeURIComponent(value)}`)
    .join('&');
  const { status, text } = await fetchText({
    url: `${origin}/api2/json${path}${search && `?${search}`}`,
    headers: { authorization: `PVEAPIToken=${token}` },
    bytesMax: BYTES_MAX,
    ...connection,
  });
  if (status === 401)
    throw new AccessDeniedError('the API token is wrong, expired, disabled or deleted');
  if (status === 403) throw new AccessDeniedError(`the API token may not read ${path}`);
  const { data, message } = Object(parseJson(text)) as { data?: unknown; message?: unknown };
  if (status !== 200) {
    const reason = typeof message === 'string' ? `: ${reasonText(message)}` : '';
    throw new ServiceError('broken', `${path} returned HTTP ${status}${reason}`);
  }
  const read = form.safeParse(data);
  if (read.success) return read.data;
  const field = ['data', ...(read.error.issues[0]?.path ?? [])].join('.');
  throw new ServiceError('broken', `${path} returned an invalid response at ${field}`);
}

/** Reads all pages of a list, which the API would otherwise cut off after 50 entries. */
export async function getAll<Form extends z.ZodType>(
  api: Api,
  path: string,
  entry: Form,
  query: Query = {},
): Promise<z.output<Form>[]> {
  const entries: z.output<Form>[] = [];
  while (entries.length < PAGES_MAX * PAGE_SIZE) {
    const page = { ...query, start: entries.length, limit: PAGE_SIZE };
    const found = await get(api, path, z.array(entry), page);
    entries.push(...found);
    if (found.length < PAGE_SIZE) return entries;
  }
  throw new ServiceError('broken', `${path} has more than ${PAGES_MAX * PAGE_SIZE} entries`);
}

/** Without a privilege, many endpoints return a filtered list instead of an error. */
export async function requirePrivilege(api: Api, path: string, privilege: string): Promise<void> {
  const form = z.record(z.string(), z.record(z.string(), z.unknown()));
  const granted = await get(api, '/access/permissions', form, { path });
  // The value only states whether the privilege propagates.
  if ((granted[path]?.[privilege] ?? null) === null)
    throw new AccessDeniedError(`the API token lacks ${privilege} on ${path}`);
}
