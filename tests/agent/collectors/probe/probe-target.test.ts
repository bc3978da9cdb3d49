import { describe, expect, test } from 'vitest';
import { readTargets, TARGETS_MAX } from '@/agent/collectors/probe/probe-target';
import { splitAddress } from '@/common/monitoring/probe-fields';

const FORM = {
  parameter: 'http.targets',
  options: ['expect', 'contains', 'timeout'],
  nameOf: (target: string) => target,
};

describe('a target', () => {
  test('is a word followed by options, with quotes preserving spaces', () => {
    const [target] = readTargets(['https://shop/  expect=200 contains="all is well" '], FORM);
    expect(target).toMatchObject({ name: 'https://shop/', target: 'https://shop/' });
    expect(target?.option('expect')).toBe('200');
    expect(target?.option('contains')).toBe('all is well');
    expect(target?.option('timeout')).toBeUndefined();
  });

  test('may have a name of its own', () => {
    expect(readTargets(['https://shop/ name="our shop"'], FORM)).toMatchObject([
      { name: 'our shop' },
    ]);
  });

  test.each([
    [' ', /target 1 \(\): it is empty\.$/],
    ['x expct=200', /unknown option expct=; available: name=, expect=, contains=, timeout=\.$/],
    ['x 200', /unknown option at position 1/],
    ['x expect=', /expect= needs a value/],
    ['x expect=1 expect=2', /duplicate option expect=/],
  ])('%j is rejected with its name and a reason', (text, sentence) => {
    expect(() => readTargets([text], FORM)).toThrow(/^The parameter http\.targets, target 1 /);
    expect(() => readTargets([text], FORM)).toThrow(sentence);
  });

  test('must have a unique name', () => {
    expect(() => readTargets(['a', 'b', 'a expect=3'], FORM)).toThrow(
      'target 3 (a): duplicate target name a: set name=… on one of them',
    );
  });

  test.each(['0s', '9s', '5', 'soon', '-1s'])('rejects a timeout of %s', (timeout) => {
    const [target] = readTargets([`x timeout=${timeout}`], FORM);
    expect(() => target?.durationMs('timeout', { defaultMs: 1, maxMs: 8_000 })).toThrow(
      /expected a duration such as 10s.*, at most 8s\.$/,
    );
  });

  test('count is limited', () => {
    const many = Array.from({ length: TARGETS_MAX + 1 }, (_, n) => `t${n}`);
    expect(readTargets(many.slice(1), FORM)).toHaveLength(TARGETS_MAX);
    expect(() => readTargets(many, FORM)).toThrow(`more than ${TARGETS_MAX} targets`);
  });
});

describe('a host with its port', () => {
  const read = splitAddress;

  test.each([
    ['db.example:5432', { host: 'db.example', port: 5432 }],
    ['192.0.2.1:22', { host: '192.0.2.1', port: 22 }],
    ['[2001:db8::1]:22', { host: '2001:db8::1', port: 22 }],
  ])('%s is read', (text, place) => {
    expect(read(text)).toEqual(place);
  });

  test('may omit the port if there is a default', () => {
    expect(read('shop.example', 443)).toEqual({ host: 'shop.example', port: 443 });
    expect(read('shop.example')).toBeUndefined();
  });

  test.each(['', ':22', 'db:0', 'db:70000', 'db:x', '2001:db8::1:22', 'https://db:1', 'me@db:22'])(
    '%j is invalid',
    (text) => {
      expect(read(text, 443)).toBeUndefined();
    },
  );
});
