import { expect, test } from 'vitest';
import { serverConfig } from '@/server/env';

const INSERT = 'http://a:8480/insert/0/prometheus';
const SELECT = 'https://b/select/0/prometheus';
const parse = (text: string) => serverConfig({ OPSBRO_VICTORIAMETRICS: text }).victoria;

test('the setting selects a single node or a cluster', () => {
  expect(parse('')).toBeUndefined();
  expect(parse('http://a/')).toEqual({
    writeUrl: 'http://a',
    readUrl: 'http://a',
    queueBytesMax: 2e9,
  });
  expect(parse(`${INSERT}, ${SELECT}`)).toMatchObject({ writeUrl: INSERT, readUrl: SELECT });
});

test.each([
  'a:8428',
  'http://a/api/v1/write',
  'http://a,',
  INSERT,
  `${SELECT},${INSERT}`,
  'u:secret@a',
  'http://u:secret/x@a',
  'http://u:secret@a,http://u:secret@b',
  'http://a?token=secret',
])('%s is rejected without showing credentials', (text) => {
  expect(() => parse(text)).toThrow(/^OPSBRO_VICTORIAMETRICS: expected (?!.*secret)/);
});

test('a queue size needs a unit and the engine', () => {
  expect(() => serverConfig({ OPSBRO_VICTORIAMETRICS_QUEUE: '5' })).toThrow('such as 2GB');
  expect(serverConfig({ OPSBRO_VICTORIAMETRICS_QUEUE: '5GB' }).warnings).toEqual([
    'OPSBRO_VICTORIAMETRICS_QUEUE is ignored without OPSBRO_VICTORIAMETRICS.',
  ]);
});
