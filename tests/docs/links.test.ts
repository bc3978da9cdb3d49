import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { expect, test } from 'vitest';

const manual = readdirSync('docs', { recursive: true, encoding: 'utf8' })
  .map((name) => join('docs', name))
  .filter(isMarkdown);
const pages = [...readdirSync('.').filter(isMarkdown), ...manual];

function isMarkdown(path: string): boolean {
  return path.endsWith('.md');
}

/** Matches outside code blocks. */
function find(page: string, pattern: RegExp): string[] {
  const text = readFileSync(page, 'utf8').replace(/^ *```[\s\S]*?^ *```/gm, '');
  return text.match(pattern) ?? [];
}

function linksOf(page: string): { page: string; target: string; anchor: string | undefined }[] {
  return find(page, /(?<=\]\()(?!https?:)[^)\s]+(?=\))/g).map((link) => {
    const [path, anchor] = link.split('#');
    return { page, target: path ? join(dirname(page), path) : page, anchor };
  });
}

function anchorsOf(page: string): string[] {
  return find(page, /(?<=^#+ ).*/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

test('links and anchors exist', () => {
  const links = pages.flatMap(linksOf);
  expect(links.length).toBeGreaterThan(100);
  const broken = links.filter(
    ({ target, anchor }) =>
      !existsSync(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor)),
  );
  expect(broken).toEqual([]);
});

test('the index links to every page', () => {
  const index = normalize('docs/index.md');
  const linked = [index, ...linksOf(index).map(({ target }) => target)];
  expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
});

test('source paths exist', () => {
  const source = /(?<=[` ])(agent|app|common|packs|prisma|scripts|server|tests)\/[\w./()-]*(?=`)/g;
  const paths = pages.flatMap((page) => find(page, source).map((path) => ({ page, path })));
  expect(paths.length).toBeGreaterThan(50);
  expect(paths.filter(({ path }) => !existsSync(path))).toEqual([]);
});

test('npm scripts exist', () => {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  const names = pages.flatMap(
    (page): string[] => readFileSync(page, 'utf8').match(/(?<=npm run )[\w:-]+/g) ?? [],
  );
  expect(names).toContain('docs');
  expect(names.filter((name) => !(name in scripts))).toEqual([]);
});
