export interface Triangle {
  readonly points: string;
  /** From 0 at the top left to 1 at the bottom right, with some noise. */
  readonly shade: number;
  readonly opacity: number;
}

export const TRIANGLE_BOX = { width: 1_200, height: 800 } as const;
const CELL = 100;

/** A low-poly mesh that depends only on the seed, so that server and browser render the same. */
export function trianglesOf(seed: string): Triangle[] {
  const base = [...seed].reduce((hash, letter) => Math.imul(hash, 31) + letter.charCodeAt(0), 7);
  const noise = (x: number, y: number, salt: number) => {
    const mixed = Math.imul(
      base ^ Math.imul(x + 9, 374_761_393) ^ Math.imul(y + 9, 668_265_263),
      1_274_126_177 + 2 * salt,
    );
    return (Math.imul(mixed ^ (mixed >>> 13), 1_103_515_245) >>> 0) / 2 ** 32;
  };
  const corner = (x: number, y: number) =>
    `${Math.round((x + 0.7 * noise(x, y, 1) - 0.35) * CELL)},${Math.round((y + 0.7 * noise(x, y, 2) - 0.35) * CELL)}`;
  const triangles: Triangle[] = [];
  for (let y = -1; y <= TRIANGLE_BOX.height / CELL; y++) {
    for (let x = -1; x <= TRIANGLE_BOX.width / CELL; x++) {
      for (const [half, third] of [corner(x + 1, y), corner(x, y + 1)].entries()) {
        const position = (x + y) / ((TRIANGLE_BOX.width + TRIANGLE_BOX.height) / CELL);
        triangles.push({
          points: `${corner(x, y)} ${third} ${corner(x + 1, y + 1)}`,
          shade: Math.min(0.99, Math.max(0, position + 0.25 * noise(x, y, 3 + half) - 0.1)),
          opacity: Math.round(35 + 40 * noise(x, y, 5 + half)) / 100,
        });
      }
    }
  }
  return triangles;
}
