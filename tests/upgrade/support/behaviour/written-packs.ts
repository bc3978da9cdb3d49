import { RELEASE_4, RELEASE_5, type Release } from '../paths';
import { shopPack } from './released-packs';
import type { Scenario } from './run-pack';
import type { Files } from './scratch-host';

export interface WrittenPack extends Scenario {
  readonly release: Release;
  /** A key that the current agent needs in each generator, to behave like the release. */
  readonly addedKey?: string;
}

function rules(...lines: string[]): Files {
  const list = lines.map((line) => `  - ${line}\n`).join('');
  return { 'compliance/app.yaml': `summary: App\nmode: enforce\nrules:\n${list}` };
}

function generator(name: string, template: string, command: string): Files {
  return {
    [`generators/${name}.yaml`]: `summary: App\npath: /srv/app/${name}.conf\ntemplate: ${name}.tpl\ncommand: ${command}\n`,
    [`generators/templates/${name}.tpl`]: `${template}\n`,
  };
}

const write = (name: string, commands: string): string =>
  `{ file-content: { file: /srv/app/${name}, content: "new\\n" }, post_commands: [${commands}] }`;

const STANDBY = {
  pack: shopPack(generator('app', 'new', 'standby')),
  host: { 'srv/app/app.conf': 'old\n' },
};
const ONE_LACKS_MEMBERS = {
  pack: shopPack({
    ...generator('api', "{% for m in ok_nodes('api') %}{{ m.name }}{% endfor %}", 'reload'),
    ...generator('web', 'web', 'reload'),
  }),
};

/** Packs as users wrote them for a release, for behaviour that its own packs do not show. */
export const WRITTEN_PACKS: readonly WrittenPack[] = [
  {
    name: 'a command builds the file that the next rule edits',
    release: RELEASE_4,
    pack: shopPack(
      rules(
        write('app.src', 'build'),
        '{ file-line: { file: /srv/app/app.conf, line: login }, post_commands: [reload] }',
      ),
    ),
  },
  {
    name: 'two rules have the same command',
    release: RELEASE_4,
    pack: shopPack(rules(write('a.conf', 'reload'), write('b.conf', 'reload'))),
  },
  {
    name: "a command creates the next rule's directory",
    release: RELEASE_4,
    pack: shopPack(rules(write('a.conf', 'mkdir /srv/app/b'), write('b/c', 'reload'))),
  },
  {
    name: "a new user's home is a link",
    release: RELEASE_4,
    pack: shopPack(rules('user: { name: app }', 'symlink: { link: /home/app, target: /srv/app }')),
  },
  {
    name: 'a command fails on a standby',
    release: RELEASE_4,
    addedKey: 'keep_on_failure: true',
    ...STANDBY,
  },
  {
    name: 'one of two generators with the same command lacks members',
    release: RELEASE_4,
    addedKey: 'independent: true',
    ...ONE_LACKS_MEMBERS,
  },
  { name: 'a failed command restores the file', release: RELEASE_5, ...STANDBY },
  {
    name: 'a command runs once, after all files',
    release: RELEASE_5,
    pack: shopPack({
      ...rules(write('a.conf', 'reload'), write('b.conf', ''), write('c.conf', 'reload')),
      ...generator('d', 'new', 'reload'),
    }),
  },
  {
    name: 'a new user with keys gets a home',
    release: RELEASE_5,
    pack: shopPack(
      rules(
        'user: { name: app }',
        `authorized-keys: { user: app, keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}] }`,
      ),
    ),
  },
];
