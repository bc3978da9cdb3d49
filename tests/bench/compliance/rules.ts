/** The same 80 rules in the syntax of each tool: 50 files, 20 packages, 10 users. */

/** Working directory inside the root that the tools run in. */
export const PLACE = '/bench';
export const DRIFTED = 25;

export const FILES = Array.from({ length: 50 }, (_, at) => `${PLACE}/files/${at}.conf`);
const PRESENT =
  'apt base-files bash ca-certificates coreutils debconf dpkg findutils grep gzip passwd procps sed tar util-linux'.split(
    ' ',
  );
const ABSENT = 'nis rsh-server talk telnetd xinetd'.split(' ');

/** From Debian's base-passwd. */
const USERS = [
  ['daemon', 1, 1],
  ['bin', 2, 2],
  ['sys', 3, 3],
  ['games', 5, 60],
  ['man', 6, 12],
  ['lp', 7, 7],
  ['mail', 8, 8],
  ['news', 9, 9],
  ['uucp', 10, 10],
  ['proxy', 13, 13],
] as const;
const SHELL = '/usr/sbin/nologin';

/** @param mode `audit` or `enforce` */
export function ownRules(mode: string): string {
  const files = FILES.map(
    (file) => `{file-rights: {file: ${file}, owner: root, group: root, permissions: "0640"}}`,
  );
  const present = PRESENT.map((name) => `{package: {packages: [${name}]}}`);
  const absent = ABSENT.map((name) => `{package: {packages: [${name}], installed: false}}`);
  const users = USERS.map(
    ([name, uid, gid]) => `{user: {name: ${name}, uid: ${uid}, gid: ${gid}, shell: ${SHELL}}}`,
  );
  const rules = [...files, ...present, ...absent, ...users].map((rule) => `  - ${rule}\n`);
  return `summary: x\nmode: ${mode}\nrules:\n${rules.join('')}`;
}

/**
 * Baseline script with the rules hard-coded as direct calls: `bare.mjs <mode> [runs] [pause in
 * ms]`. Prints the CPU time of each run after the first.
 */
export function bareScript(): string {
  return `import { chmodSync, lstatSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
const [, , mode, runs = '1', pauseMs = '0'] = process.argv;
const tookMs = [];
for (let run = 0; run < Number(runs); run += 1) {
  if (run > 0) await sleep(Number(pauseMs));
  const before = process.cpuUsage();
  look();
  const { user, system } = process.cpuUsage(before);
  if (run > 0) tookMs.push((user + system) / 1_000);
}
process.stdout.write(JSON.stringify(tookMs));

function look() {
for (const file of ${JSON.stringify(FILES)}) {
  const { mode: bits, uid, gid } = lstatSync(file);
  if (((bits & 0o777) !== 0o640 || uid || gid) && mode === 'enforce') chmodSync(file, 0o640);
}
const status = readFileSync('/var/lib/dpkg/status', 'latin1').split('\\n\\n');
const installed = new Set(status.filter((each) => each.includes('ok installed')).map((each) => /^Package: (.*)/.exec(each)?.[1]));
const users = readFileSync('/etc/passwd', 'latin1').split('\\n').map((line) => line.split(':'));
const wrong = ${JSON.stringify(PRESENT)}.filter((name) => !installed.has(name)).length
  + ${JSON.stringify(ABSENT)}.filter((name) => installed.has(name)).length
  + ${JSON.stringify(USERS)}.filter(([name, uid]) => users.find((each) => each[0] === name)?.[2] !== String(uid)).length;
if (wrong > 0) throw new Error(\`\${wrong} rules are not kept\`);
}
`;
}

export function puppetManifest(): string {
  const resources = [
    ...FILES.map(
      (file) =>
        `file { '${file}': ensure => file, owner => 'root', group => 'root', mode => '0640' }`,
    ),
    ...PRESENT.map((name) => `package { '${name}': ensure => installed, provider => apt }`),
    ...ABSENT.map((name) => `package { '${name}': ensure => purged, provider => apt }`),
    ...USERS.map(
      ([name, uid, gid]) =>
        `user { '${name}': ensure => present, uid => ${uid}, gid => ${gid}, shell => '${SHELL}' }`,
    ),
  ];
  return `${resources.join('\n')}\n`;
}

/** With loops, and one call for all packages: a task for each rule takes two to three times as long. */
export function ansiblePlaybook(): string {
  const users = USERS.map(([name, uid, gid]) => ({ name, uid, gid }));
  return `- hosts: localhost
  connection: local
  gather_facts: false
  vars: {ansible_python_interpreter: /usr/bin/python3}
  tasks:
  - ansible.builtin.file: {path: '{{ item }}', owner: root, group: root, mode: '0640'}
    loop: ${JSON.stringify(FILES)}
  - ansible.builtin.apt: {name: ${JSON.stringify(PRESENT)}, state: present}
  - ansible.builtin.apt: {name: ${JSON.stringify(ABSENT)}, state: absent}
  - ansible.builtin.user: {name: '{{ item.name }}', uid: '{{ item.uid }}', shell: ${SHELL}, create_home: false}
    loop: ${JSON.stringify(users)}
`;
}

export function cfenginePolicy(): string {
  const list = (names: readonly string[]) => `{ ${names.map((name) => `"${name}"`).join(', ')} }`;
  const users = USERS.map(
    ([name, uid]) => `    "${name}" policy => "present", uid => "${uid}", shell => "${SHELL}";`,
  );
  return `body common control {
  inputs => { "/usr/share/cfengine3/masterfiles/lib/stdlib.cf" };
  bundlesequence => { "all" };
}
body package_module apt_here {
  query_installed_ifelapsed => "0";
  query_updates_ifelapsed => "1440";
  interpreter => "/usr/bin/python3";
  module_path => "${PLACE}/apt_get";
}
bundle agent all {
  vars:
    "files" slist => ${list(FILES)};
    "present" slist => ${list(PRESENT)};
    "absent" slist => ${list(ABSENT)};
  files:
    "$(files)" perms => mog("0640", "root", "root"), create => "false";
  packages:
    "$(present)" policy => "present", package_module => apt_here;
    "$(absent)" policy => "absent", package_module => apt_here;
  users:
${users.join('\n')}
}
`;
}
