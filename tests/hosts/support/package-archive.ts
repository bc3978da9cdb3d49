import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must, run } from './run';

interface PackageParts {
  /** Further control fields, each ending with a newline. */
  readonly control?: string;
  readonly postinst?: string;
  /** The content of `/etc/NAME.conf`. */
  readonly conffile?: string;
}

/** A repository of Debian packages in a folder, signed with a key of its own. */
export class PackageArchive {
  readonly #folder: string;
  readonly #home: string;
  /** The control fields of each package, by its checksum. */
  readonly #controls = new Map<string, string>();

  private constructor(folder: string, home: string) {
    this.#folder = folder;
    this.#home = home;
  }

  /**
   * @param folder package directory
   * @param home key directory
   */
  static async open(folder: string, home: string): Promise<PackageArchive> {
    mkdirSync(folder, { recursive: true });
    mkdirSync(home, { mode: 0o700 });
    const archive = new PackageArchive(folder, home);
    await archive.#gpg('--passphrase', '', '--quick-generate-key', 'site', 'ed25519', 'sign');
    return archive;
  }

  key(): Promise<string> {
    return this.#gpg('--armor', '--export', 'site');
  }

  /** Builds a package, empty by default, and adds it to the index. */
  async publish(name: string, version: string, parts: PackageParts = {}): Promise<void> {
    const draft = join(this.#home, 'draft');
    rmSync(draft, { recursive: true, force: true });
    mkdirSync(join(draft, 'DEBIAN'), { recursive: true });
    const control = `Package: ${name}\nVersion: ${version}\nArchitecture: all\nMaintainer: a <a@example.org>\nDescription: none\n`;
    writeFileSync(join(draft, 'DEBIAN/control'), control + (parts.control ?? ''));
    if (parts.postinst !== undefined)
      writeFileSync(join(draft, 'DEBIAN/postinst'), `#!/bin/sh -e\n${parts.postinst}\n`, {
        mode: 0o755,
      });
    if (parts.conffile !== undefined) {
      mkdirSync(join(draft, 'etc'));
      writeFileSync(join(draft, `etc/${name}.conf`), parts.conffile);
      writeFileSync(join(draft, 'DEBIAN/conffiles'), `/etc/${name}.conf\n`);
    }
    const file = join(this.#folder, `${name}_${version}_all.deb`);
    await must('dpkg-deb', '--build', '--root-owner-group', draft, file);
    await this.#index();
  }

  /** Stops the gpg-agent that signing has started. */
  async close(): Promise<void> {
    await run('gpgconf', ['--homedir', this.#home, '--kill', 'all']);
  }

  async #index(): Promise<void> {
    const files = readdirSync(this.#folder).filter((name) => name.endsWith('.deb'));
    const stanzas = files.map(async (name) => {
      const path = join(this.#folder, name);
      const sum = sha256(path);
      const control = this.#controls.get(sum) ?? (await must('dpkg-deb', '--field', path));
      this.#controls.set(sum, control);
      const { length } = readFileSync(path);
      return `${control}Filename: ./${name}\nSize: ${length}\nSHA256: ${sum}\n`;
    });
    const packages = join(this.#folder, 'Packages');
    writeFileSync(packages, (await Promise.all(stanzas)).join('\n'));
    const release = join(this.#folder, 'Release');
    const size = readFileSync(packages).length;
    const date = new Date().toUTCString();
    writeFileSync(release, `Date: ${date}\nSHA256:\n ${sha256(packages)} ${size} Packages\n`);
    const signed = join(this.#folder, 'InRelease');
    rmSync(signed, { force: true });
    await this.#gpg('--clearsign', '--output', signed, release);
  }

  #gpg(...words: readonly string[]): Promise<string> {
    return must('gpg', '--quiet', '--batch', '--no-tty', '--homedir', this.#home, ...words);
  }
}

function sha256(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
