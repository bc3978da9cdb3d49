import { dirname, join } from 'node:path';
import { bootstrappedRoot } from '../../hosts/support/debian-root';
import { sh, type TestHost } from '../../hosts/support/host';
import { must } from '../../hosts/support/run';

/**
 * Imports a stand-in for `node:26-bookworm-slim`, because nothing may be pulled: a minimal Debian 12
 * with the user `node` and, in `/usr/local`, the Node.js that runs the test.
 */
export async function importNodeImage(host: TestHost): Promise<void> {
  const archive = join(host.root, 'srv/node-image.tar');
  const omitted = [
    'root',
    'usr/share',
    'usr/local',
    'usr/lib/*/gconv',
    'usr/lib/systemd',
    'var/cache',
    'var/lib/apt',
    'etc/passwd',
    'etc/group',
  ];
  const unused = omitted.map((path) => `--exclude=./${path}`);
  await must('tar', '-cf', archive, ...unused, '-C', await bootstrappedRoot('bookworm'), '.');
  const prefix = dirname(dirname(process.execPath));
  await must('tar', '-rf', archive, '--transform=s|^|usr/local/|S', '-C', prefix, 'bin/node');
  await sh(
    host,
    `set -e; cd /srv; mkdir -p node-user/etc
    printf 'root:x:0:0::/root:/bin/sh\\nnode:x:1000:1000::/home/node:/bin/sh\\n' >node-user/etc/passwd
    printf 'root:x:0:\\nnode:x:1000:\\n' >node-user/etc/group
    tar -rf node-image.tar -C node-user ./etc/passwd ./etc/group
    docker import node-image.tar node:26-bookworm-slim
    rm -r node-image.tar node-user`,
  );
}
