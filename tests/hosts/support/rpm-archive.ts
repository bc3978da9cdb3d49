import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from './run';

const PLACE = '/srv/rpm';

/** A repository of RPM packages inside a root that has the programs for it, signed with a key of its own. */
export class RpmArchive {
  readonly url = `file://${PLACE}`;
  readonly #root: string;

  private constructor(root: string) {
    this.#root = root;
  }

  static async open(root: string): Promise<RpmArchive> {
    const archive = new RpmArchive(root);
    mkdirSync(join(root, PLACE), { recursive: true });
    // Standard directories of RPM distributions.
    for (const path of ['etc/pki/rpm-gpg', 'etc/yum.repos.d', 'etc/zypp/repos.d']) {
      mkdirSync(join(root, path), { recursive: true });
    }
    mkdirSync(join(root, 'root/.gnupg'), { mode: 0o700 });
    const key = ['--passphrase', '', '--quick-generate-key', 'site', 'rsa2048', 'sign'];
    await archive.#run('gpg', '--quiet', '--batch', ...key);
    return archive;
  }

  key(): Promise<string> {
    return this.#run('gpg', '--armor', '--export', 'site');
  }

  /** Builds an empty package and adds it to the index. @param tags further lines of its spec */
  async publish(name: string, version: string, tags = ''): Promise<void> {
    const about = `Name: ${name}\nVersion: ${version}\nRelease: 1\nSummary: none\nLicense: MIT\n`;
    const text = `${about}${tags}BuildArch: noarch\n%description\nnone\n%files\n`;
    writeFileSync(join(this.#root, 'root/draft.spec'), text);
    await this.#run('rpmbuild', '-bb', '--define', `_rpmdir ${PLACE}`, '/root/draft.spec');
    const file = `${PLACE}/noarch/${name}-${version}-1.noarch.rpm`;
    await this.#run('rpmsign', '--define', '_gpg_name site', '--addsign', file);
    await this.#run('createrepo_c', '--quiet', PLACE);
    // SUSE requires a signed index as well as signed packages.
    const list = `${PLACE}/repodata/repomd.xml`;
    await this.#run('gpg', '--batch', '--yes', '--armor', '--detach-sign', list);
  }

  #run(...words: readonly string[]): Promise<string> {
    return must('chroot', this.#root, 'env', 'HOME=/root', ...words);
  }
}
