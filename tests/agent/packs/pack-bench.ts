import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import type { PackLocation } from '@/agent/packs/pack-locations';
import type { Pack, PackFileValidators } from '@/agent/packs/pack-tree';
import { PACK_LEVELS } from '@/common/base/pack';

/** Four pack levels in a temporary directory. */
export class PackBench implements Disposable {
  readonly root = mkdtempSync(join(tmpdir(), 'opsbro-levels-'));
  readonly memory = new LastGoodCache();
  readonly places: readonly PackLocation[] = PACK_LEVELS.map((level) => ({
    level,
    path: join(this.root, level),
  }));
  validators: PackFileValidators = {};

  constructor() {
    for (const { path } of this.places) mkdirSync(path);
  }

  /** @param path such as `core/redis/parameters.yaml` */
  write(path: string, text: string): string {
    const whole = join(this.root, path);
    mkdirSync(dirname(whole), { recursive: true });
    writeFileSync(whole, text);
    return whole;
  }

  remove(path: string): void {
    rmSync(join(this.root, path), { recursive: true });
  }

  pack(path: string): void {
    const name = path.split('/').at(-1);
    this.write(`${path}/pack.yaml`, `name: ${name}\nversion: 1.0.0\nsummary: A pack.\n`);
  }

  load(places = this.places) {
    const { memory, validators } = this;
    return loadPackTree({ places, memory, validators });
  }

  /** The errors, without the temporary directory. */
  faults(): string[] {
    return this.load().faults.map(({ message }) => message.replaceAll(`${this.root}/`, ''));
  }

  only(): Pack {
    const [pack, ...others] = this.load().packs;
    if (pack === undefined || others.length > 0) throw new Error('expected one pack');
    return pack;
  }

  [Symbol.dispose](): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}
