import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { decodeInput, decodeText, decodeTextBytes } from '@/common/base/decode-text';

const encode = (text: string, encoding: string): Buffer =>
  execFileSync('iconv', ['-f', 'UTF-8', '-t', encoding], { input: text });

test('every assigned byte of Windows-1252 is read as iconv reads it', () => {
  const bytes = Buffer.from(
    Array.from({ length: 128 }, (_, at) => at + 128).filter(
      (byte) => ![0x81, 0x8d, 0x8f, 0x90, 0x9d].includes(byte),
    ),
  );
  const expected = execFileSync('iconv', ['-f', 'CP1252', '-t', 'UTF-8'], { input: bytes });
  expect(decodeTextBytes(bytes, 'a.yaml')).toBe(expected.toString());
  expect(decodeText(bytes, ['ISO-8859-1'])).toBe(expected.toString());
});

test.each([
  ['windows-1250', 'Łódź'],
  ['windows-1251', 'Магазин'],
  ['koi8-r', 'Магазин'],
  ['shift_jis', '日本語のサイト'],
  ['gbk', '中文'],
  ['euc-kr', '한국어'],
])('%s is read with its label, and refused as input without it', (label, text) => {
  const bytes = encode(`name\n${text}`, label);
  expect(decodeText(bytes, ['unknown', label])).toBe(`name\n${text}`);
  expect(() => decodeInput(bytes, 'a.csv')).toThrow(/a.csv, line 2: .* Save it as UTF-8/);
});

test.each(['CP1252', 'UTF-8', 'UTF-16'])('input in %s is read', (encoding) => {
  const text = 'L’atelier – café\r\n«\u00a0Größe\u00a0» 9\u00a0€ “ação”\r\n';
  expect(decodeInput(encode(text, encoding), 'a.csv')).toBe(text);
});

test('a file may mix UTF-8 and Windows-1252 lines', () => {
  const bytes = Buffer.concat([Buffer.from('9 €\n'), encode('9 €', 'CP1252')]);
  expect(decodeTextBytes(bytes, 'a.yaml')).toBe('9 €\n9 €');
});

test.each(['UTF-32', 'UTF-16LE', 'UTF-16BE'])('%s is refused', (encoding) => {
  expect(() => decodeTextBytes(encode('name', encoding), 'a.yaml')).toThrow(/save it as UTF-8/);
});
