import type { FileHandle } from 'node:fs/promises';

type Row = readonly (string | number | null)[];

const MAGIC = 'SQLite format 3\0';
const FILE_HEADER_BYTES = 100;
const INTERIOR_PAGE = 5;
const LEAF_PAGE = 13;
/** A record continues on overflow pages unless it is this much smaller than a page. */
const LEAF_OVERHEAD_BYTES = 35;
/** Indexed by serial type. */
const NUMBER_BYTES = [0, 1, 2, 3, 4, 6, 8, 8, 0, 0, 0, 0];

/**
 * Reads the last rows of an SQLite table, newest first; Node.js 20 has no SQLite module. Supports
 * text and integers. Skips rows larger than a page and rows that are only in a write-ahead log.
 * @throws {RangeError} for a damaged page
 */
export async function readLastRows(
  file: FileHandle,
  table: string,
  bytesMax: number,
): Promise<Row[]> {
  const read = async (position: number, length: number) =>
    (await file.read(Buffer.alloc(length), 0, length, position)).buffer;
  const header = await read(0, FILE_HEADER_BYTES);
  if (header.toString('latin1', 0, MAGIC.length) !== MAGIC) return [];
  const pageBytes = header.readUInt16BE(16) === 1 ? 65_536 : header.readUInt16BE(16);

  async function rowsUnder(root: number): Promise<Row[]> {
    const rows: Row[] = [];
    const stack = [root];
    for (let bytes = 0; bytes < bytesMax; bytes += pageBytes) {
      const number = stack.pop();
      if (!number) break;
      const page = parsePage(
        await read((number - 1) * pageBytes, pageBytes),
        number === 1 ? FILE_HEADER_BYTES : 0,
      );
      stack.push(...page.children);
      rows.push(...page.rows.reverse());
    }
    return rows;
  }

  const root = (await rowsUnder(1)).find(([type, name]) => type === 'table' && name === table)?.[3];
  return typeof root === 'number' ? rowsUnder(root) : [];
}

function parsePage(page: Buffer, start: number): { children: number[]; rows: Row[] } {
  const cells = (headerBytes: number) =>
    Array.from({ length: page.readUInt16BE(start + 3) }, (_, index) =>
      page.readUInt16BE(start + headerBytes + 2 * index),
    );
  if (page[start] === LEAF_PAGE)
    return { children: [], rows: cells(8).flatMap((at) => parseCell(page, at)) };
  if (page[start] !== INTERIOR_PAGE) throw new RangeError('not a table page');
  return { children: [...cells(12), start + 8].map((at) => page.readUInt32BE(at)), rows: [] };
}

function parseCell(page: Buffer, start: number): Row[] {
  let at = start;
  const varint = () => {
    let value = 0;
    for (let byte = 0x80; byte >= 0x80;) {
      byte = page.readUInt8(at++);
      value = value * 128 + (byte & 0x7f);
    }
    return value;
  };
  if (varint() > page.length - LEAF_OVERHEAD_BYTES) return [];
  varint(); // Row ID.
  const headerEnd = at + varint();
  const types: number[] = [];
  while (at < headerEnd) types.push(varint());
  const row = types.map((type) => {
    const length = NUMBER_BYTES[type] ?? Math.floor((type - 12) / 2);
    at += length;
    return parseValue(type, page.subarray(at - length, at));
  });
  return [row];
}

function parseValue(type: number, bytes: Buffer): Row[number] {
  if (type >= 12) return bytes.toString('utf8');
  if (type === 8 || type === 9) return type - 8;
  if (type === 6) return Number(bytes.readBigInt64BE());
  return type >= 1 && type <= 5 ? bytes.readIntBE(0, bytes.length) : null;
}
