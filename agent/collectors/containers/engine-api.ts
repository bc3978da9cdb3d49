import { z } from 'zod';
import { fetchText } from '../network/fetch-text';
import type { ServiceAddress } from '../network/service-address';
import { ServiceError } from '../network/service-error';
import { readServiceUrl } from '../network/service-url';

const count = z.number().min(0);

export const engineInfo = z.object({
  ServerVersion: z.string().max(200),
  Images: count,
  MemTotal: count,
});

export const containerList = z
  .array(
    z.object({
      Id: z.string().regex(/^[0-9a-f]{12,64}$/),
      Names: z.array(z.string().max(300)).nullish(),
      Image: z.string().max(1_000),
      State: z.string().max(50),
      /** Human-readable, such as `Up 3 hours (unhealthy)`. */
      Status: z.string().max(300),
      Labels: z.record(z.string(), z.unknown()).nullish(),
    }),
  )
  .max(5_000);

export const imageList = z
  .array(
    z.object({ Id: z.string().max(200), RepoTags: z.array(z.string()).nullish(), Size: count }),
  )
  .max(20_000);

export type ListedContainer = z.infer<typeof containerList>[number];

const health = z.object({ Status: z.string().max(50) }).nullish();

export const containerInspect = z.object({
  RestartCount: count,
  HostConfig: z
    .object({ AutoRemove: z.boolean(), RestartPolicy: z.object({ Name: z.string() }).nullable() })
    .partial()
    .nullish(),
  // Podman before version 4 uses Healthcheck.
  State: z.object({ Health: health, Healthcheck: health }).optional(),
});

export type HostConfig = z.infer<typeof containerInspect>['HostConfig'];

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

const BYTES_MAX = 8_388_608;

/** A read-only client for the engine's API. */
export class EngineApi {
  readonly address: ServiceAddress;
  readonly #base: { readonly url: string; readonly socketPath?: string };
  #prefix = '';

  constructor({ socket, url }: { readonly socket: string; readonly url: string }) {
    if (url === '') {
      this.address = { path: socket };
      this.#base = { url: 'http://docker', socketPath: socket };
    } else {
      const service = readServiceUrl(url, 'docker.url');
      this.address = service.address;
      this.#base = { url: service.url.replace(/\/+$/, '') };
    }
  }

  /** Selects the engine's API version. Paths stay unversioned if a proxy blocks the ping. */
  async negotiate(signal: AbortSignal): Promise<void> {
    const { headers } = await fetchText({ ...this.#base, url: `${this.#base.url}/_ping`, signal });
    const version = String(headers['api-version']);
    this.#prefix = /^\d+\.\d+$/.test(version) ? `/v${version}` : '';
  }

  /** @throws {ServiceFault | EngineAccessError} */
  async get<Form extends z.ZodType>(
    path: string,
    form: Form,
    signal: AbortSignal,
  ): Promise<z.output<Form>> {
    const { url, ...rest } = this.#base;
    const { status, text } = await fetchText({
      ...rest,
      url: `${url}${this.#prefix}${path}`,
      signal,
      bytesMax: BYTES_MAX,
    });
    const [request = path] = path.split('?');
    if (status === 401 || status === 403) {
      throw new EngineAccessError(`${url} returned ${status} for ${request}`);
    }
    const found = form.safeParse(status === 200 ? jsonIn(text) : undefined);
    if (found.success) return found.data;
    throw new ServiceError('broken', `the engine returned ${status} without data for ${request}`);
  }
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
