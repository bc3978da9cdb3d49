import { expect, test } from 'vitest';
import { ParseCache } from '@/agent/packs/parse-cache';

test("a changed pack reuses its files' results, also after loads that reused the whole pack", () => {
  const parsed: string[] = [];
  const load = (previous: ParseCache | undefined, pack: string): ParseCache => {
    const cache = new ParseCache(previous);
    const parse = (name: string) => {
      parsed.push(name);
      return { faults: [] };
    };
    cache.reuse(pack, () => {
      cache.reuse('file', () => parse('file'));
      return parse(pack);
    });
    return cache.settled();
  };
  load(load(load(undefined, 'old'), 'old'), 'new');
  expect(parsed).toEqual(['file', 'old', 'new']);
});
