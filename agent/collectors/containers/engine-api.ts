import type { IncomingMessage } from 'node:http';
import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { clipped } from '@/common/base/text';
import { openDirect, readText } from '@/common/node/http-client';
import type { Host } from '../host';
import type { ServiceAddress } from '../network/service-address';
import { ServiceError, serviceError } from '../network/service-error';
import { readServiceUrl } from '../network/service-url';

const count = z.number().min(0);

export const containerId = z.string().regex(/^[0-9a-f]{12,64}$/);

export const engineInfo = z.object({
  ServerVersion: z.string().max(200),
  Images: count,
  MemTotal: count,
});

export const containerList = z
  .array(
    z.object({
      Id: containerId,
      Names: z.array(z.string().max(300)).nullish(),
      Image: z.string().max(1_000),
      State: z.string().max(50),
      /** Human-readable, such as `Up 3 hours (unhealthy)`. */
      Status: z.string().max(300),
      Labels: z.record(z.string(), z.unknown()).nullish(),
      /** Read only for a container with a service label. */
      Ports: z.unknown().optional(),
    }),
  )
  .max(5_000);

export const imageList = z
  .array(
    z.object({ Id: z.string().max(200), RepoTags: z.array(z.string()).nullish(), Size: count }),
  )
  .max(20_000);

export type ListedContainer = z.infer<typeof containerList>[number];

const health = z
  .object({
    Status: z.string().max(50),
    FailingStreak: count.optional(),
    Log: z.array(z.object({ ExitCode: z.number(), Output: z.string() }).partial()).nullish(),
  })
  .nullish();

export const containerInspect = z.object({
  Id: containerId.optional(),
  Name: z.string().optional(),
  RestartCount: count,
  LogPath: z.string().nullish(),
  Config: z.object({ Tty: z.boolean() }).partial().nullish(),
  HostConfig: z
    .object({
      AutoRemove: z.boolean(),
      RestartPolicy: z.object({ Name: z.string(), MaximumRetryCount: count.optional() }).nullable(),
      PortBindings: z.record(z.string(), z.unknown()).nullable(),
      PublishAllPorts: z.boolean(),
      LogConfig: z
        .object({ Type: z.string().max(200), Config: z.record(z.string(), z.unknown()).nullish() })
        .nullable(),
    })
    .partial()
    .nullish(),
  State: z
    .object({
      Running: z.boolean(),
      ExitCode: z.number(),
      OOMKilled: z.boolean(),
      Error: z.string(),
      StartedAt: z.string(),
      FinishedAt: z.string(),
      Health: health,
      // Podman before version 4.
      Healthcheck: health,
    })
    .partial()
    .optional(),
});

export type ContainerInspect = z.infer<typeof containerInspect>;
export type HostConfig = ContainerInspect['HostConfig'];

export const containerStats = z.object({
  cpu_stats: z.object({ cpu_usage: z.object({ total_usage: count }) }),
  memory_stats: z.object({
    usage: count.optional(),
    limit: count.optional(),
    stats: z.object({ inactive_file: count, total_inactive_file: count }).partial().nullish(),
  }),
  networks: z.record(z.string(), z.object({ rx_bytes: count, tx_bytes: count })).nullish(),
});

export type ContainerStats = z.infer<typeof containerStats>;

/** A proxy blocked the request. */
export class EngineAccessError extends Error {}

/** The container does not exist. */
export class NotFoundError extends ServiceError {}

/** The reason code of a request that failed because of the engine, not of one container. */
export function engineFailureCode(error: unknown): { readonly reason_code?: 'engine-down' } {
  const cause = error instanceof Error && !(error instanceof ServiceError) ? error.cause : error;
  const isDown = cause instanceof ServiceError && !(cause instanceof NotFoundError);
  return isDown ? { reason_code: 'engine-down' } : {};
}

/** A configured socket or URL, or a socket that was found and must belong to `uid`. */
export type EngineEndpoint =
  | { readonly socket: string; readonly url: string; readonly isAsleep: () => boolean }
  | { readonly socket: string; readonly uid: number; readonly host: Host };

const BYTES_MAX = 8_388_608;
const USER_BYTES_MAX = 2_097_152;

/** A read-only client for the API of Docker, which Podman also serves. */
export class EngineApi {
  readonly address: ServiceAddress;
  /** Set by `negotiate` if the engine is Podman. */
  podmanVersion: string | undefined;
  readonly #endpoint: EngineEndpoint;
  readonly #url: string = 'http://docker';
  #prefix = '';

  constructor(endpoint: EngineEndpoint) {
    this.#endpoint = endpoint;
    this.address = { path: endpoint.socket };
    if ('url' in endpoint && endpoint.url !== '') {
      const service = readServiceUrl(endpoint.url, 'docker.url');
      this.address = service.address;
      this.#url = service.url.replace(/\/+$/, '');
    }
  }

  /** The user of a rootless engine that was found, and otherwise 0. */
  get userId(): number {
    return 'uid' in this.#endpoint ? this.#endpoint.uid : 0;
  }

  /** Selects the engine's API version. Paths stay unversioned if a proxy blocks the ping. */
  async negotiate(signal: AbortSignal): Promise<void> {
    this.#prefix = '';
    const { headers } = (await this.#send('/_ping', signal)).destroy();
    const version = String(headers['api-version']);
    this.#prefix = /^\d{1,3}\.\d{1,3}$/.test(version) ? `/v${version}` : '';
    this.podmanVersion = /^[\w.+-]{1,50}/.exec(String(headers['libpod-api-version'] ?? ''))?.[0];
  }

  /** @throws {ServiceError | EngineAccessError} */
  async get<Form extends z.ZodType>(
    path: string,
    form: Form,
    signal: AbortSignal,
  ): Promise<z.output<Form>> {
    const response = await this.open(path, signal);
    const isOfUser = 'uid' in this.#endpoint && this.#endpoint.uid !== 0;
    const text = await readText(response, {
      bytesMax: isOfUser ? USER_BYTES_MAX : BYTES_MAX,
    }).catch((cause) => {
      throw serviceError(this.#where, cause, signal);
    });
    const found = form.safeParse(parseJson(text));
    if (found.success) return found.data;
    throw new ServiceError('broken', `the engine returned 200 without data for ${routeOf(path)}`);
  }

  /**
   * Starts a request whose body the caller reads.
   * @throws {ServiceError | EngineAccessError}
   */
  async open(path: string, signal: AbortSignal): Promise<IncomingMessage> {
    const response = await this.#send(path, signal);
    const status = response.statusCode;
    if (status === 200) return response;
    const body = await readText(response, { bytesMax: 4_096, truncates: true }).catch(() => '');
    if (status === 401 || status === 403)
      throw new EngineAccessError(`${this.#url} returned ${status} for ${routeOf(path)}`);
    const reason = oneLine(String(Object(parseJson(body)).message ?? ''));
    const message = `the engine returned ${status} for ${routeOf(path)}${reason && `: ${reason}`}`;
    throw new (status === 404 ? NotFoundError : ServiceError)('broken', message);
  }

  get #where(): string {
    return 'path' in this.address ? this.address.path : this.#url;
  }

  async #send(path: string, signal: AbortSignal): Promise<IncomingMessage> {
    const endpoint = this.#endpoint;
    // The engine can stop between two requests of a run.
    if ('isAsleep' in endpoint && endpoint.isAsleep())
      throw new ServiceError('absent', 'dockerd is not running');
    let held: { readonly path: string; close(): void } | undefined;
    try {
      if ('uid' in endpoint) held = endpoint.host.openSocket?.(endpoint.socket, endpoint.uid);
      const connection = 'path' in this.address ? { socketPath: (held ?? this.address).path } : {};
      return await openDirect(`${this.#url}${this.#prefix}${path}`, { signal }, connection);
    } catch (cause) {
      throw serviceError(this.#where, cause, signal);
    } finally {
      held?.close();
    }
  }
}

function routeOf(path: string): string {
  return path.split('?')[0] ?? path;
}

/** Bounds a text that a container or an engine wrote, and removes colours and line breaks. */
export function oneLine(text: string, lengthMax = 200): string {
  const plain = text.slice(0, 8_192).replace(/\p{Cc}\[[\d;]*m/gu, '');
  return clipped(plain.replace(/[\p{Cc}\p{Cf}\p{Cs}\s]+/gu, ' ').trim(), lengthMax);
}

/** Returns `web` for `/web`. Names such as `/web/alias` are links from other containers. */
export function containerName({ Names, Id }: Pick<ListedContainer, 'Names' | 'Id'>): string {
  const own = Names?.find((name) => /^\/\w[\w.-]*$/.test(name));
  return own?.slice(1) ?? Id.slice(0, 12);
}
