const ARCHITECTURES = new Map([
  [0x3e, 'x64'],
  [0xb7, 'arm64'],
]);
const [PT_LOAD, PT_DYNAMIC, PT_INTERP] = [1, 2, 3];
const [DT_NEEDED, DT_STRTAB] = [1, 5];

/**
 * Reads what a program needs without running it, so that it may be for another CPU. See elf(5).
 * @param {Buffer} file
 * @returns {{ platform: string, loader: string, libraries: string[] } | undefined} `undefined`
 *   unless it is an ELF file for x64 or arm64
 * @throws {RangeError} if it is truncated
 */
export function describeElf(file) {
  if (file.toString('latin1', 0, 6) !== '\x7fELF\x02\x01') return undefined;
  const architecture = ARCHITECTURES.get(file.readUInt16LE(18));
  if (architecture === undefined) return undefined;
  /** @param {number} at */
  const word = (at) => Number(file.readBigUInt64LE(at));
  /** @param {number} at */
  const text = (at) => file.toString('latin1', at, file.indexOf(0, at));
  const segments = Array.from({ length: file.readUInt16LE(56) }, (_, index) => {
    const at = word(32) + index * file.readUInt16LE(54);
    return {
      type: file.readUInt32LE(at),
      offset: word(at + 8),
      address: word(at + 16),
      size: word(at + 32),
    };
  });
  const interpreter = segments.find(({ type }) => type === PT_INTERP);
  const loader = interpreter === undefined ? '' : text(interpreter.offset);
  const dynamic = segments.find(({ type }) => type === PT_DYNAMIC) ?? { offset: 0, size: 0 };
  const entries = Array.from({ length: dynamic.size / 16 }, (_, index) => {
    const at = dynamic.offset + index * 16;
    return { tag: word(at), value: word(at + 8) };
  });
  const strings = entries.find(({ tag }) => tag === DT_STRTAB)?.value ?? 0;
  const { offset = 0, address = 0 } =
    segments.findLast((segment) => segment.type === PT_LOAD && segment.address <= strings) ?? {};
  return {
    platform: `linux-${architecture}${loader.includes('ld-musl') ? '-musl' : ''}`,
    loader,
    libraries: entries
      .filter(({ tag }) => tag === DT_NEEDED)
      .map(({ value }) => text(offset + strings - address + value)),
  };
}
