import { createHash } from 'node:crypto';
import { readFileSync, renameSync, statSync } from 'node:fs';
import { rm, utimes, writeFile } from 'node:fs/promises';
import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { SERVICE_HEALTHS, serviceEndpoint } from '@/common/fleet/service-members';
import { hasErrno } from '@/common/node/atomic-file';
import { catalogPath } from './catalog-path';
import type { CatalogNode } from './service-catalog';

/** The shortest limit that RFC 8767 §5 suggests for stale answers. */
const AGE_MS_MAX = 86_400_000;
/** The file's modification time says when the agent last confirmed its content. */
const CONFIRM_EVERY_MS = 60_000;
/** Limits the writes in a large zone, whose catalog changes all the time. */
const WRITTEN_BYTES_PER_MS = 20;

/** Everything that DNS answers depend on. */
export interface SavedCatalog {
  readonly zone: string;
  readonly selfId: string;
  readonly domain: string;
  readonly ttlSeconds: number;
  readonly ports: Readonly<Record<string, number>>;
  readonly nodes: readonly CatalogNode[];
}

const texts = z.array(z.string());

const savedService = z.object({
  id: z.string(),
  name: z.string(),
  health: z.enum(SERVICE_HEALTHS),
  endpoints: z.array(serviceEndpoint).exactOptional(),
  nodeAddresses: texts,
  isUp: z.boolean(),
  isDraining: z.boolean(),
  isPending: z.boolean(),
});

const savedNode = z.object({
  member: z.object({
    id: z.string(),
    name: z.string(),
    hostname: z.string(),
    zone: z.string(),
    groups: texts,
    roles: texts,
  }),
  addresses: texts,
  gossipPort: z.number(),
  isUp: z.boolean(),
  isHealthy: z.boolean(),
  services: z.array(savedService),
});

/** Ignores unknown keys, because during an upgrade another version reads the file. */
const savedCatalog: z.ZodType<SavedCatalog> = z.object({
  zone: z.string(),
  selfId: z.string(),
  domain: z.string(),
  ttlSeconds: z.number(),
  ports: z.record(z.string(), z.number()),
  nodes: z.array(savedNode),
});

/** The last catalog, for the standby responder and the next start. A cache, so it is not synced. */
export class CatalogFile {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #log: Pick<Log, 'warn'>;
  #saved: SavedCatalog | undefined;
  #savedHash = '';
  #confirmAtMs = 0;
  #writableAtMs = 0;
  #error = '';

  constructor(dataDirectory: string, clock: Clock, log: Pick<Log, 'warn'>) {
    this.#path = catalogPath(dataDirectory);
    this.#clock = clock;
    this.#log = log;
  }

  /** @returns undefined if the file is missing or has expired */
  confirmedMs(): number | undefined {
    const modifiedMs = statSync(this.#path, { throwIfNoEntry: false })?.mtimeMs;
    const isCurrent = modifiedMs !== undefined && this.#clock.wallMs() - modifiedMs < AGE_MS_MAX;
    return isCurrent ? modifiedMs : undefined;
  }

  /** @returns undefined if the file is missing, invalid or has expired */
  read(): SavedCatalog | undefined {
    try {
      if (this.confirmedMs() === undefined) return undefined;
      return savedCatalog.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) this.#warn('ignoring the saved DNS names', error);
      return undefined;
    }
  }

  /**
   * Call repeatedly, with the same object while nothing changes. A failure is logged.
   * @param signal once it aborts, the file is not replaced
   */
  async save(catalog: SavedCatalog, signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.#writableAtMs) return;
    try {
      if (catalog !== this.#saved) await this.#write(catalog, signal);
      this.#saved = catalog;
      if (nowMs < this.#confirmAtMs || signal.aborted) return;
      const now = new Date(this.#clock.wallMs());
      await utimes(this.#path, now, now);
      this.#confirmAtMs = nowMs + CONFIRM_EVERY_MS;
      this.#error = '';
    } catch (error) {
      this.#forget();
      this.#warn('failed to save the DNS names', error);
    }
  }

  async remove(): Promise<void> {
    this.#forget();
    await rm(this.#path, { force: true }).catch((error: unknown) =>
      this.#warn('failed to remove the saved DNS names', error),
    );
  }

  async #write(catalog: SavedCatalog, signal: AbortSignal): Promise<void> {
    const text = JSON.stringify(catalog);
    const hash = createHash('sha256').update(text).digest('hex');
    this.#writableAtMs = this.#clock.nowMs() + text.length / WRITTEN_BYTES_PER_MS;
    if (hash === this.#savedHash) return;
    await writeFile(`${this.#path}.new`, text, { mode: 0o600 });
    if (signal.aborted) return;
    renameSync(`${this.#path}.new`, this.#path);
    this.#savedHash = hash;
  }

  #forget(): void {
    this.#saved = undefined;
    this.#savedHash = '';
  }

  #warn(message: string, error: unknown): void {
    const reason = messageOf(error).slice(0, 300);
    if (reason !== this.#error) this.#log.warn(message, { path: this.#path, reason });
    this.#error = reason;
  }
}
