import { appendFileSync, closeSync, openSync, truncateSync, writeSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { logMatcher } from '@/common/monitoring/log-matcher';
import { enteredWatch, watch } from '@/common/monitoring/watch';
import { watchWarnings } from '@/common/monitoring/watch-warnings';
import { logAlert } from './log-alert';

const le = (text: string) => Buffer.from(text, 'utf16le');
const be = (text: string) => le(text).swap16();
const le32 = (text: string) => le([...text].map((each) => `${each}\0`).join(''));
const hex = (text: string) => Buffer.from(text, 'hex');
const join = (...parts) => Buffer.concat(parts.map((each) => Buffer.from(each)));

describe('the encoding of a log is detected', () => {
  // The legacy bytes are the output of iconv.
  test.each([
    ['UTF-16LE', le('\ufeffstarted\r\n'), le('ERROR disk full\r\n'), '^ERROR disk full$'],
    ['UTF-16BE', be('\ufeffstarted\n'), be('ERROR disk full\n'), '^ERROR disk full$'],
    ['UTF-16LE without a mark', le('started\r\n'), le('\nОшибка диска\r\n'), '^Ошибка диска$'],
    ['UTF-16BE without a mark', '', be('ERROR 磁盘上 full\n'), '磁盘上 full$'],
    ['UTF-16 in a new file', '', le('\ufeffERROR\r\n'), '^ERROR$'],
    [
      'UTF-16 with the byte of a line feed',
      le('\ufeff'),
      le('サーバー上のエラー\r\n'),
      '上のエラー$',
    ],
    ['UTF-16 after ASCII', 'odd\r\n', join('fine\n', le('ERROR 1\r\n')), '^ERROR 1$'],
    ['ASCII after UTF-16', le('\ufeffa\r\n'), join(le('fine\r\n'), 'ERROR 1\r\n'), '^ERROR 1$'],
    ['UTF-32', le32('\ufeffstarted\n'), le32('fine\nERROR é\n'), '^ERROR é$'],
    ['UTF-8 with a mark', '', '\ufeffERROR\n', '^ERROR$'],
    ['UTF-8 with terminators', '', 'fine\n\0\n\0ERROR é\0\n\0', '^ERROR é$'],
    ['UTF-8 after a power cut', 'a\n', join(Buffer.alloc(4_001), 'ERROR é\n'), '^ERROR é$'],
    [
      'UTF-8 after binary output',
      'a\n',
      join(hex('4101420243030a'), 'ERROR: disk is full\n'),
      'ERROR',
    ],
    ['UTF-8 with a cut character', '', join('Ошибка диска ', hex('d00a')), 'Ошибка'],
    ['Windows-1252', '', hex('c96368656320392080' + '0a'), 'Échec 9 €'],
    ['Windows-1251', '', hex('cef8e8e1eae00a'), 'Ошибка'],
    ['Windows-1250', '', hex('42b3b9640a'), 'Błąd'],
    ['code page 850', '', hex('756e67816c7469670a'), 'ungültig'],
    ['UTF-16 without any ASCII', le('服务已经启动完成\n'), le('数据库连接错误\n'), '错误$'],
    ['Shift JIS', '', hex('83478389815b0a'), 'エラー'],
    ['GBK', '', hex('b4edcef30a'), '错误'],
  ])('%s', async (_name, content, added, pattern) => {
    const { check, append } = await logAlert({ pattern }, content);
    append(added);
    expect(await check()).toContain(': 1 line matched');
    expect(await check()).toContain(': 1 line matched');
  });
});

describe.each(['started\n', ''])('a line without a line break after %j', (content) => {
  test.each([
    ['is searched once the file stops growing', ['ERROR out of memory', ''], 1],
    ['counts once when it is completed', ['ERROR out', '', ' of memory\n'], 1],
    ['is searched again when it is completed', ['ERR', '', 'OR\n'], 1],
    ['counts once while it keeps growing', ['ERROR 1 %\r', '2 %\r', '3 %\r', '4 %\r'], 1],
    ['is given one run to be completed', ['ERROR is', ' benign\n', ''], 0],
    ['does not hide the next line', ['ERROR a', '', '\nERROR b\n'], 2],
  ])('%s', async (_name, writes, count) => {
    const { rig, check, append, value } = await logAlert({ exclude: ['benign'] }, content);
    for (const text of writes) {
      if (text !== '') append(text);
      await check();
      rig.restart();
    }
    await check();
    expect(value('matches')).toBe(count);
  });
});

describe('a long line', () => {
  test.each(['ERROR', '"level":"(ERROR|FATAL)"'])(
    'is searched to its end for %s',
    async (pattern) => {
      const { check, append } = await logAlert({ pattern });
      append(`{"trace":"${'x'.repeat(200_000)}","level":"ERROR"}\n`);
      expect(await check()).toContain(': 1 line matched');
    },
  );

  test.each([
    ['ERROR', 3_000_000],
    ['E{200}', 100_000],
  ])('beyond the limit for %s is a gap', async (pattern, length) => {
    const { check, append, value } = await logAlert({ pattern });
    append(`${'x'.repeat(length)}${'E'.repeat(200)}RROR\n`);
    expect(await check()).toMatch(/^unknown: A line of app.log was too long/);
    expect(value('long_lines')).toBe(1);
  });
});

test('a preallocated log is searched as it fills', async () => {
  const { path, check } = await logAlert({}, join('ERROR old\n', Buffer.alloc(70_000)));
  const file = openSync(path, 'r+');
  writeSync(file, 'ERROR a\n', 10);
  expect(await check()).toContain(': 1 line');
  writeSync(file, 'ERROR b\n', 18);
  closeSync(file);
  expect(await check()).toContain(': 2 lines');
  truncateSync(path, 26);
  expect(await check()).toContain(': 2 lines');
});

// GNU grep -E in a UTF-8 locale finds the first line of each, and not the second.
test.each([
  ['\\<ERROR\\>', 'an ERROR here', 'NOERRORS'],
  ['ERROR.{,20}disk', 'ERROR on the disk', `ERROR ${'.'.repeat(30)} disk`],
  ['\\béchec\\b', 'un échec grave', 'préchec'],
  ['\\bошибка\\b', 'ошибка диска', 'безошибкас'],
  ['\\<échoué\\>', 'a échoué.', 'échouée'],
  ['user \\w+ failed', 'user José failed', 'user - failed'],
  ['user [[:alpha:]]+ failed', 'user José failed', 'user 1 failed'],
  ['a\\Wb', 'a-b', 'aéb'],
  ['C:\\\\<dir', 'C:\\<dir', 'C:dir'],
])('the pattern %s agrees with grep', (pattern, found, other) => {
  expect([found, other].map((line) => logMatcher(pattern, false).test(line))).toEqual([
    true,
    false,
  ]);
});

test.each([
  ['^[\\w-.]+$', 'é-a.b', 'a b'],
  ['^[\\w-z]+$', 'a-z', '`'],
  ['^[^\\w-/]$', '+', '-'],
  ['^[[:alnum:]-.]+$', 'a-1', '+'],
  ['{,3}', 'a{,3}', 'a'],
  ['a{,2000}', 'a{,2000}', 'a'],
])('the RE2 pattern %s keeps its meaning', (pattern, found, other) => {
  expect([found, other].map((line) => logMatcher(pattern, false).test(line))).toEqual([
    true,
    false,
  ]);
});

const documentOf = (log: object) => ({ summary: 'A', log: { source: '/a', ...log } });
const problemOf = (log: object) =>
  enteredWatch.safeParse(documentOf(log)).error?.issues[0]?.message;
const warningsOf = (log: object) =>
  watchWarnings(watch.parse(documentOf(log)).log).map(({ message }) => message);

test.each([
  [{ pattern: 'Exception.*\\n.*Caused by' }, 'one at a time'],
  [{ pattern: 'Exception\nCaused by' }, 'one at a time'],
  [{ pattern: 'ERROR\\r\\n' }, 'one at a time'],
  [{ pattern: 'ERROR\\x0a' }, 'one at a time'],
  [{ pattern: 'Undefined variable $user' }, '\\$'],
  [{ pattern: 'time^ERROR' }, '\\^'],
  [{ pattern: '\bERROR\b' }, 'single quotes'],
  [{ pattern: 'ERROR', exclude: ['benign|'] }, 'every line'],
  [{ pattern: 'ERROR', exclude: ['.*'] }, 'every line'],
  [{ pattern: 'ERROR|FATAL', exclude: ['ERR', 'FATAL'] }, 'every line'],
  [{ pattern: 'ERROR', exclude: ['error'], ignore_case: true }, 'every line'],
])('%j can never match so a form refuses it and a file warns', (log, message) => {
  expect(problemOf(log)).toContain(message);
  expect(warningsOf(log)).toEqual([problemOf(log)]);
});

test.each([
  { pattern: 'ERROR(\\n|$)' },
  { pattern: 'ERROR[\\r\\n]?' },
  { pattern: '(^|\\s)ERROR\\s' },
  { pattern: 'ERROR(\\n\\s+at .*)*' },
  { pattern: '^$' },
  { pattern: 'a[|$^]b\\|\\$c' },
  { pattern: 'ERROR', exclude: ['^$', '^\\s*$', '^ERROR$', '\\bERROR\\b', 'error'] },
  { pattern: 'Exception.*\\n.*Caused by', source: 'shop' },
  { pattern: 'ERROR', exclude: ['^.{0,20}$', '^[^E]*$', '^([^[]|$)'] },
  { pattern: '(?i)error|fatal', exclude: ['error', 'fatal'] },
  { pattern: 'error', exclude: ['(?-i)error'], ignore_case: true },
  { pattern: '<error>|\\berror\\b|[\\<]|a\\\\<|\\Q\\<\\E' },
])('%j can match and is accepted', (log) => {
  expect(problemOf(log)).toBeUndefined();
  expect(warningsOf(log)).toEqual([]);
});

test.each([{ pattern: '\\<error\\>' }, { pattern: 'error', exclude: ['\\<error\\>'] }])(
  'the warning for %j names both unambiguous spellings',
  (log) => {
    expect(warningsOf(log)).toEqual([
      expect.stringMatching(/'<error>' .* 0\.2\.0, or '\\berror\\b'/),
    ]);
  },
);

test.each([
  [{ pattern: 'variable $user' }, /^unknown: Invalid pattern/],
  [{ pattern: 'ERROR', exclude: ['.*'] }, /^unknown: Invalid pattern/],
  [{ pattern: 'WARN|ERROR|a$b', exclude: ['WARN'] }, /^unknown: Invalid pattern/],
  [{ pattern: 'WARN|ERROR', exclude: ['WARN'] }, /^ok/],
])('the check for %j loads and is %s', async (log, result) => {
  const { rig, path, check } = await logAlert();
  rig.watch = { log: { source: path, ...log } };
  expect(await check()).toMatch(result);
});

test('the line break of a YAML block is no part of a pattern', async () => {
  const { check, append } = await logAlert({ pattern: 'ERROR|FATAL\n', exclude: ['benign\n'] });
  append('FATAL out of memory\nFATAL benign\n');
  expect(await check()).toContain(': 1 line matched "ERROR|FATAL" in');
});

test.each(['ERROR|at\\nCaused', '(?i)(error|variable $user)', 'ERROR|/fatal/i', 'ERROR|C:\\data'])(
  'the deployed pattern %s still alerts, but is never OK',
  async (pattern) => {
    const { rig, path, check, append } = await logAlert();
    rig.watch = { log: { source: path, pattern } };
    expect(await check()).toMatch(/^unknown: Invalid pattern: /);
    append('ERROR\n');
    expect(await check()).toMatch(/^critical/);
  },
);

describe('colour codes', () => {
  const RED = '\x1b[31mERROR\x1b[0m no database';

  test.each([
    [RED, { pattern: '\\bERROR\\b' }, 'critical'],
    ['\x1b[01;31m\x1b[KERROR\x1b[m\x1b[K: a', { pattern: '^ERROR: a' }, 'critical'],
    ['\x1b[38:5:196mERROR\x1b(B\x1b[m', { pattern: '^ERROR$' }, 'critical'],
    ['ERROR \x1b]8;;file:///a\x1b\\a.py\x1b]8;;\x07', { pattern: 'R a.py$' }, 'critical'],
    ['app: #033[31mERROR#033[0m', { pattern: '\\bERROR$' }, 'critical'],
    [JSON.stringify({ log: RED }), { pattern: '\\bERROR no' }, 'critical'],
    [RED, { pattern: '\\x1b\\[31m' }, 'critical'],
    [RED, { exclude: ['^[^\\x1b]'] }, 'critical'],
    [RED, { exclude: ['ERROR no database'] }, 'ok'],
    [RED, { pattern: '\\bERROR\\b', exclude: ['\\[0m no'] }, 'ok'],
    ['\x1b[32mNOERROR\x1b[0m', { pattern: '\\bERROR\\b' }, 'ok'],
  ])('%j with %j is %s', async (line, log, state) => {
    const { append, check } = await logAlert(log);
    append(`${line}\n`);
    expect(await check()).toMatch(new RegExp(`^${state}: \\S+ ${state === 'ok' ? 0 : 1} line`));
  });
});

describe('only * is a wildcard', () => {
  test.each(['app?.log', 'app[0-9].log', 'app[!a]*.log', 'app{1,2}.log', 'app??.log'])(
    '%s gets a warning and a correction',
    async (name) => {
      const { rig, check } = await logAlert();
      rig.watch = { log: { source: `${rig.directory}/${name}`, pattern: 'ERROR' } };
      const advice = `write ${rig.directory}/app*.log`;
      const { log } = watch.parse(documentOf(rig.watch.log));
      expect(watchWarnings(log)).toEqual([
        { key: 'source', message: expect.stringContaining(advice) },
      ]);
      expect(await check()).toMatch(/^unknown: .* write app\*\.log\.$/);
    },
  );

  test('a file with brackets in its name is read', async () => {
    const { rig, check } = await logAlert({ file: 'app[1].log' }, '', { 'app[1].log': 'a\n' });
    appendFileSync(`${rig.directory}/app[1].log`, 'ERROR\n');
    expect(await check()).toMatch(/^critical/);
  });
});
