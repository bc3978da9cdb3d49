import { cpSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { machine } from 'node:os';
import { join } from 'node:path';
import { command } from '../lib/command.mjs';

const NAME = 'opsbro-agent';
const SUMMARY = 'OpsBro monitoring and compliance agent';
const DESCRIPTION = 'Collects metrics, runs checks and reports to an OpsBro server.';
/** Required by the official Node.js binaries. */
const GLIBC_MIN = '2.28';

export const COMMAND = '/usr/bin/opsbro';
const PROGRAMS = '/usr/libexec/opsbro';
export const EXECUTABLE = `${PROGRAMS}/opsbro`;
export const DOCUMENTATION = `/usr/share/doc/${NAME}`;

// The packages contain no unit: `opsbro agent service-install` generates one that matches the
// host's enforcement allowlist. These scripts ignore a service that runs another installation.
const HAS_SERVICE = `grep -qs ${COMMAND} /etc/systemd/system/${NAME}.service /etc/init.d/${NAME}`;

const AFTER_INSTALL = `if ! ${HAS_SERVICE}; then
  echo 'To start the agent, run "opsbro agent join" and then "opsbro agent service-install".'
else
  ${COMMAND} agent service-update || echo 'Failed to update the service ${NAME}.' >&2
  if [ -d /run/systemd/system ]; then
    systemctl try-restart ${NAME}.service || echo 'Failed to restart ${NAME}.' >&2
  elif /etc/init.d/${NAME} status >/dev/null 2>&1; then
    /etc/init.d/${NAME} restart || echo 'Failed to restart ${NAME}.' >&2
  fi
fi`;

const BEFORE_REMOVE = `if ${HAS_SERVICE}; then
  ${COMMAND} agent service-remove || echo 'Failed to remove the ${NAME} service.' >&2
  echo 'The key, data and settings of the agent are kept, and its server will alert that it stopped.'
  echo 'To end the node, revoke it in the dashboard, and delete /var/lib/opsbro and /etc/opsbro/agent.yaml.'
fi`;

/** The script at `COMMAND`. It lets the executable run where SELinux denies executable memory. */
export function commandScript() {
  const installer = readFileSync(
    new URL('../../agent/cli/service/install.sh', import.meta.url),
    'utf8',
  );
  const [, selinux] = /^opsbro_selinux='(.+)'$/m.exec(installer) ?? [];
  if (selinux === undefined) throw new Error('install.sh does not define opsbro_selinux.');
  return `#!/bin/sh\n${selinux}\nexec ${EXECUTABLE} "$@"\n`;
}

/**
 * @typedef {object} PackageInput
 * @property {string} payload directory with the files at their installed paths
 * @property {string} work temporary directory
 * @property {string} out output directory
 * @property {string} version
 * @property {string} release
 */

/**
 * @param {PackageInput} input
 * @returns {Promise<string>} the package file
 */
export async function buildDeb({ payload, work, out, version, release }) {
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const tree = join(work, 'deb');
  cpSync(payload, tree, { recursive: true });
  mkdirSync(join(tree, 'DEBIAN'));
  // With Pre-Depends, dpkg refuses an upgrade before it replaces a program that still runs.
  writeFileSync(
    join(tree, 'DEBIAN/control'),
    `Package: ${NAME}
Version: ${version}-${release}
Architecture: ${architecture}
Maintainer: The OpsBro authors
Installed-Size: ${Math.ceil(statSync(join(payload, EXECUTABLE)).size / 1024)}
Pre-Depends: libatomic1
Depends: libc6 (>= ${GLIBC_MIN}), libstdc++6
Section: admin
Priority: optional
Description: ${SUMMARY}
 ${DESCRIPTION}
`,
  );
  for (const { name, action, body } of [
    { name: 'postinst', action: 'configure', body: AFTER_INSTALL },
    { name: 'prerm', action: 'remove', body: BEFORE_REMOVE },
  ]) {
    // DPKG_ROOT is set when dpkg installs into another root without a chroot.
    const script = `#!/bin/sh\nset -e\n[ "$1" = ${action} ] && [ -z "$DPKG_ROOT" ] || exit 0\n${body}\n`;
    writeFileSync(join(tree, 'DEBIAN', name), script, { mode: 0o755 });
  }
  const file = join(out, `${NAME}_${version}-${release}_${architecture}.deb`);
  await command('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z6', '--build', tree, file], {
    cwd: work,
    failure: 'Failed to build the .deb package (requires dpkg-deb).',
  });
  return file;
}

/**
 * @param {PackageInput} input
 * @returns {Promise<string>} the package file
 */
export async function buildRpm({ payload, work, out, version, release }) {
  const spec = join(work, `${NAME}.spec`);
  writeFileSync(
    spec,
    `Name: ${NAME}
Version: ${version}
Release: ${release}
Summary: ${SUMMARY}
License: MIT
AutoReqProv: no
Requires: glibc >= ${GLIBC_MIN}, libstdc++.so.6()(64bit), libatomic.so.1()(64bit), grep

%description
${DESCRIPTION}

%install
cp -a "$PAYLOAD/." "%{buildroot}"

%post
${AFTER_INSTALL}

%preun
[ "$1" = 0 ] || exit 0
${BEFORE_REMOVE}

%files
%defattr(-,root,root,-)
${COMMAND}
${PROGRAMS}
${DOCUMENTATION}
`,
  );
  const name = `${NAME}-${version}-${release}.${machine()}.rpm`;
  const macros = [
    `_topdir ${join(work, 'rpm')}`,
    `_dbpath ${join(work, 'rpmdb')}`,
    `_rpmdir ${out}`,
    `_rpmfilename ${name}`,
    '_binary_payload w6.gzdio',
    '_build_id_links none',
    // Stripping the executable would damage the embedded program.
    '__os_install_post %{nil}',
    'debug_package %{nil}',
  ];
  await command('rpmbuild', ['-bb', ...macros.flatMap((macro) => ['--define', macro]), spec], {
    cwd: work,
    env: { PAYLOAD: payload },
    failure: 'Failed to build the .rpm package (requires rpmbuild).',
  });
  return join(out, name);
}
