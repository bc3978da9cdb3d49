import { Writable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { renderTable } from '@/agent/cli/format/table';
import type { Output } from '@/agent/cli/output';
import { terminalCell, terminalJson, terminalText } from '@/common/base/terminal-text';
import { createCliOutput } from '@/server/cli/cli-output';
import { PAYLOADS } from './support/payloads';

/** Control characters and bidirectional overrides. */
const OBEYED = /(?!\n)[\p{Cc}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/u;
/** Colour codes that OpsBro itself prints are allowed. */
const withoutColours = (text: string) =>
  text.replaceAll(new RegExp(`${String.fromCharCode(27)}\\[(0|1|2|3[1236])m`, 'g'), '');
const plain = {
  width: 80,
  paint: (_: string, text: string) => text,
} as Output;

test.each(PAYLOADS)('%j is sanitised for the terminal', (payload) => {
  const text = terminalText(payload);
  expect(withoutColours(text).replaceAll('\t', '')).not.toMatch(OBEYED);
  expect(terminalCell(payload)).not.toContain('\n');
  const json = terminalJson({ payload });
  expect(json).not.toMatch(OBEYED);
  expect(JSON.parse(json)).toEqual({ payload });
});

test('ordinary text keeps its accents, colours and line breaks', () => {
  const text = 'Zürich 東京 👨‍👩‍👧 \u001b[31mred\u001b[0m\n\tnext';
  expect(terminalText(text)).toBe(text);
});

describe('a table', () => {
  const rows = PAYLOADS.map((payload) => [payload, 'x']);

  test('from the agent has one line per row and no control sequences', () => {
    const columns = [{ title: 'NAME', flexible: true as const }, { title: 'STATE' }];
    const text = renderTable({ columns, rows }, plain);
    expect(withoutColours(text)).not.toMatch(OBEYED);
    expect(text.trimEnd().split('\n')).toHaveLength(rows.length + 1);
  });

  test('from the server is sanitised too', () => {
    let text = '';
    const stream = new Writable({
      write(piece, _, done) {
        text += String(piece);
        done();
      },
    });
    const streams = { stdout: stream, stderr: stream } as unknown as typeof process;
    const output = createCliOutput(streams);
    output.table(['NAME', 'STATE'], rows);
    output.line('\u001b]0;x\u0007');
    output.error('\u001b[2J');
    expect(withoutColours(text)).not.toMatch(OBEYED);
    expect(text.trimEnd().split('\n')).toHaveLength(rows.length + 3);
  });
});
