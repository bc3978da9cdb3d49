import { execFileSync } from 'node:child_process';
import { basename, dirname, relative } from 'node:path';
import { parse } from 'yaml';
import { CURRENT, RELEASE_1, type Release } from '../paths';
import type { Scenario } from './run-pack';
import type { Files } from './scratch-host';

const DEFINITION = /\/(?:compliance|generators)\/[^/]+\.yaml$/;
/** Checks, roles and detectors would make the result depend on this machine. */
const CHANGES_HOST = /^(?:pack\.yaml|parameters\.yaml|compliance\/|generators\/)/;
const HERE_DOCUMENT = /^cat >packs\/(\S+) <<'?EOF'?\n(.*?)^EOF$/gms;

function git(...words: string[]): string {
  return execFileSync('git', words, { cwd: CURRENT, encoding: 'utf8' });
}

function pathsOf({ commit }: Release, ...folders: string[]): string[] {
  return git('ls-tree', '-r', '--name-only', commit, ...folders).split('\n');
}

/** The example, test and tutorial packs of a release that have rules or generators, all enforced. */
export function releasedPacks(release: Release): Scenario[] {
  return [...folderPacks(release), ...tutorialPacks(release)].map(({ name, pack }) => ({
    name,
    pack: Object.fromEntries(Object.entries(pack).map(([path, text]) => [path, enforced(text)])),
  }));
}

function enforced(text: string): string {
  return text
    .replace(/^mode: audit$/m, 'mode: enforce')
    .replace('default: "", secret: true', 'default: key, secret: true');
}

function folderPacks(release: Release): Scenario[] {
  const paths = pathsOf(release, 'examples', 'tests/fixtures');
  const folders = paths
    .filter((path) => DEFINITION.test(path))
    .map((path) => dirname(dirname(path)));
  return [...new Set(folders)].map((folder) => {
    const own = paths.filter((path) => CHANGES_HOST.test(relative(folder, path)));
    const files = own.map((path) => [
      relative(dirname(folder), path),
      git('show', `${release.commit}:${path}`),
    ]);
    return { name: folder, pack: Object.fromEntries(files) };
  });
}

function tutorialPacks(release: Release): Scenario[] {
  return pathsOf(release, 'docs/tutorials')
    .filter((path) => path.endsWith('.md'))
    .map((name) => {
      const page = git('show', `${release.commit}:${name}`).replaceAll('$PWD', '/srv/tutorial');
      const files = [...page.matchAll(HERE_DOCUMENT)].map(([, path, text]) => [path, text]);
      return { name, pack: Object.fromEntries(files) as Files };
    })
    .filter(({ pack }) => Object.keys(pack).some((path) => DEFINITION.test(path)));
}

/**
 * The release's test pack with one rule of each type. Each gets its own file, so that none holds
 * another.
 */
export function everyRuleType(release: Release): Scenario {
  const files = driftedRulesOf(release).map((rule) => {
    const [type = ''] = Object.keys(rule);
    // Several of the rules name the same path or account.
    const own = JSON.stringify(rule).replace(/"(\/x|\/srv|\/etc\/motd|web)"/g, `"$1-${type}"`);
    return [`compliance/${type}.yaml`, `summary: x\nmode: enforce\nrules: [${own}]\n`];
  });
  return {
    name: 'every rule type',
    pack: shopPack(Object.fromEntries(files)),
    host: { 'x.tar': git('archive', RELEASE_1.commit, 'tsconfig.json') },
    isCatalogue: true,
  };
}

function driftedRulesOf(release: Release): object[] {
  const show = (path: string) => git('show', `${release.commit}:${path}`);
  const cases = pathsOf(release, 'tests/agent/compliance/rule-types').filter((path) =>
    path.endsWith('.cases.yaml'),
  );
  if (cases.length === 0) {
    // Releases up to 0.4.0 have one list.
    const source = show('tests/agent/compliance/every-rule.ts');
    return parse(/DRIFTED = `(.*?)`/s.exec(source)?.[1] ?? '').rules;
  }
  return cases.flatMap((path) => {
    const { drifted } = parse(show(path));
    return drifted ? [{ [basename(path, '.cases.yaml')]: drifted }] : [];
  });
}

/** Adds the manifest to the files of a pack named shop. */
export function shopPack(files: Files): Files {
  const own = Object.entries(files).map(([path, text]) => [`shop/${path}`, text]);
  const manifest = 'name: shop\nversion: 1.0.0\nsummary: Shop.\n';
  return { 'shop/pack.yaml': manifest, ...Object.fromEntries(own) };
}
