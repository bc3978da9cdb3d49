import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from './run';

const PLACE = '/srv/pacman';

/** A pacman repository inside a root that is configured to use it. */
export class PacmanArchive {
  readonly #root: string;
  #atSeconds = 1_000_000_000;

  constructor(root: string) {
    this.#root = root;
    mkdirSync(join(root, 'var/lib/pacman'), { recursive: true });
    const configuration = `[options]\nSigLevel = Never\n[site]\nServer = file://${PLACE}\n`;
    writeFileSync(join(root, 'etc/pacman.conf'), configuration);
  }

  /** Builds an empty package and makes it the only index entry. */
  async publish(name: string, version: string): Promise<void> {
    const place = join(this.#root, PLACE);
    const entry = `${name}-${version}-1`;
    rmSync(place, { recursive: true, force: true });
    mkdirSync(join(place, entry), { recursive: true });
    const info = `pkgname = ${name}\npkgver = ${version}-1\narch = any\n`;
    writeFileSync(join(place, '.PKGINFO'), info);
    const file = `${entry}-any.pkg.tar.gz`;
    await must('tar', '-czf', join(place, file), '-C', place, '.PKGINFO');
    const about = { FILENAME: file, NAME: name, VERSION: `${version}-1`, ARCH: 'any' };
    const lines = Object.entries(about).map(([key, value]) => `%${key}%\n${value}\n\n`);
    writeFileSync(join(place, entry, 'desc'), lines.join(''));
    const list = join(place, 'site.db');
    await must('tar', '-czf', list, '-C', place, entry);
    // The index is downloaded again only if it is newer, at one-second resolution.
    this.#atSeconds += 60;
    utimesSync(list, this.#atSeconds, this.#atSeconds);
  }
}
