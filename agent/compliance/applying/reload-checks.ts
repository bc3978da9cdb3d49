import { posix } from 'node:path';
import type { Collector, ReloadVerification } from '@/agent/collectors/define-collector';
import type { Pack } from '@/agent/packs/pack-tree';
import type { FileReader } from '../files/file-reader';

export type ServicePack = Partial<Pick<Pack, 'manifest' | 'collectors'>>;

/** Finds the pack that can verify a program's reload. */
export class ReloadChecks {
  #packs: readonly ServicePack[] = [];

  load(packs: readonly ServicePack[]): void {
    this.#packs = packs;
  }

  /**
   * Call before the reload.
   * @param pid the service's main process
   * @returns `undefined` if no pack knows how this program accepts a reload
   */
  async prepare(pid: number, files: FileReader): Promise<ReloadVerification | undefined> {
    const read = (path: string): Promise<string | undefined> =>
      files.text(path).catch(() => undefined);
    const title = (await read(`/proc/${pid}/cmdline`)) ?? '';
    const program = posix.basename(title.split(/[\s:\0]/, 1).join());
    const collectors = this.#packs
      .filter(({ manifest }) => manifest?.service?.programs?.includes(program))
      .flatMap((pack) => pack.collectors ?? []);
    for (const file of collectors) {
      // The collector loader reports a broken file.
      const collector = (await file.load().catch(() => undefined))?.default as
        | Collector
        | undefined;
      const link = (path: string): Promise<string | undefined> =>
        files.link(path).catch(() => undefined);
      const verification = await collector?.prepareReload?.({ pid, title, read, link });
      if (verification !== undefined) return verification;
    }
    return undefined;
  }
}
