import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

type Tokens = ReadonlyMap<string, string>;

const css = readFileSync('app/globals.css', 'utf8');
const THEMES = { light: tokensOf(':root {'), dark: tokensOf(':root[data-theme="dark"] {') };

const STATUSES = ['ok', 'warning', 'critical', 'unknown', 'stale', 'pending'];
const TOPICS = ['discovery', 'detection', 'monitoring', 'metrology', 'automation', 'compliance'];
const SURFACES = ['canvas', 'surface', 'raised'];
const CHARTS = Array.from({ length: 8 }, (_, index) => `chart-${index + 1}`);

/** Text and background pairs. WCAG 2.2, 1.4.3: 4.5 to 1. */
const WORDS = [
  ...pairs(['ink', 'ink-2', 'ink-3', 'accent', ...STATUSES, ...TOPICS], SURFACES),
  ...pairs(['ink', 'ink-2', 'ink-3', ...STATUSES], ['hover']),
  ...STATUSES.map((status) => [status, `${status}-tint`] as const),
  ...pairs(['ink'], ['critical-tint', 'warning-tint', 'accent-tint']),
  ['accent', 'accent-tint'],
  ['accent-ink', 'accent'],
  ['accent-ink', 'accent-hover'],
] as const;

/** Non-text elements. WCAG 2.2, 1.4.11: 3 to 1. */
const SHAPES = [
  ...pairs(CHARTS, ['surface']),
  ...pairs(['meter'], ['surface', 'meter-track']),
  ...pairs(STATUSES, ['surface']),
] as const;

type Matrix = readonly (readonly number[])[];

// biome-ignore format: matrices
/** In linear sRGB, from Machado, Oliveira and Fernandes (2009), at full severity. */
const VISIONS: Readonly<Record<string, Matrix>> = {
  'normal vision': [[1, 0, 0], [0, 1, 0], [0, 0, 1]],
  protanopia: [[0.152286, 1.052583, -0.204868], [0.114503, 0.786281, 0.099216], [-0.003882, -0.048116, 1.051998]],
  deuteranopia: [[0.367322, 0.860646, -0.227968], [0.280085, 0.672501, 0.047413], [-0.01182, 0.04294, 0.968881]],
  tritanopia: [[1.255528, -0.076749, -0.178779], [-0.078411, 0.930809, 0.147602], [0.004733, 0.691367, 0.3039]],
};

for (const [theme, tokens] of Object.entries(THEMES)) {
  test.each(WORDS)(`${theme}: %s can be read on %s`, (ink, ground) => {
    expect(contrast(tokens, ink, ground)).toBeGreaterThanOrEqual(4.5);
  });

  test.each(SHAPES)(`${theme}: %s can be seen on %s`, (shape, ground) => {
    expect(contrast(tokens, shape, ground)).toBeGreaterThanOrEqual(3);
  });

  // The closest pair of the Okabe-Ito palette is 0.076 apart.
  test.each(Object.entries(VISIONS))(
    `${theme}: series can be distinguished with %s`,
    (_, vision) => {
      const seen = (name: string) => oklab(times(vision, linear(colour(tokens, name))));
      for (const [one, other] of pairs(CHARTS, CHARTS).filter(([a, b]) => a < b))
        expect(distance(seen(one), seen(other)), `${one}, ${other}`).toBeGreaterThan(0.09);
    },
  );

  test(`${theme}: no series looks like OK, a warning or critical`, () => {
    const seen = (name: string) => oklab(linear(colour(tokens, name)));
    for (const [series, status] of pairs(CHARTS, ['ok', 'warning', 'warning-bar', 'critical']))
      expect(distance(seen(series), seen(status)), `${series}, ${status}`).toBeGreaterThan(0.1);
  });

  test(`${theme}: critical is more saturated than OK and warning`, () => {
    const chroma = (name: string) => Math.hypot(...oklab(linear(colour(tokens, name))).slice(1));
    expect(chroma('critical')).toBeGreaterThan(1.25 * Math.max(chroma('ok'), chroma('warning')));
  });

  test(`${theme}: there is no pure black, and no two statuses look alike`, () => {
    expect([...tokens.values()]).not.toContain('#000000');
    const colours = STATUSES.map((status) => tokens.get(status));
    expect(new Set(colours).size).toBe(STATUSES.length);
  });
}

test('dark has three levels of surface, each lighter than the one below', () => {
  const [canvas, surface, raised] = SURFACES.map((name) => luminance(colour(THEMES.dark, name)));
  expect(canvas).toBeLessThan(surface as number);
  expect(surface).toBeLessThan(raised as number);
});

test('both themes name the same colours', () => {
  expect([...THEMES.dark.keys()].sort()).toEqual([...THEMES.light.keys()].sort());
});

function tokensOf(selector: string): Tokens {
  const start = css.indexOf(selector);
  const block = css.slice(start, css.indexOf('}', start));
  const found = block.matchAll(/--([\w-]+):\s*(#[0-9a-f]{6});/g);
  return new Map(Array.from(found, ([, name = '', value = '']) => [name, value]));
}

function pairs(inks: readonly string[], grounds: readonly string[]) {
  return inks.flatMap((ink) => grounds.map((ground) => [ink, ground] as const));
}

function colour(tokens: Tokens, name: string): string {
  const value = tokens.get(name);
  if (value === undefined) throw new Error(`app/globals.css has no colour --${name}`);
  return value;
}

function contrast(tokens: Tokens, one: string, other: string): number {
  const levels = [one, other].map((name) => luminance(colour(tokens, name)) + 0.05);
  return Math.max(...levels) / Math.min(...levels);
}

/** Relative luminance, WCAG 2.2. */
function luminance(hex: string): number {
  const [red = 0, green = 0, blue = 0] = linear(hex);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function linear(hex: string): number[] {
  return [1, 3, 5].map((at) => {
    const share = Number.parseInt(hex.slice(at, at + 2), 16) / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
}

function oklab(rgb: readonly number[]): number[] {
  const toCones = [
    [0.4122214708, 0.5363325363, 0.0514459929],
    [0.2119034982, 0.6806995451, 0.1073969566],
    [0.0883024619, 0.2817188376, 0.6299787005],
  ];
  const toLab = [
    [0.2104542553, 0.793617785, -0.0040720468],
    [1.9779984951, -2.428592205, 0.4505937099],
    [0.0259040371, 0.7827717662, -0.808675766],
  ];
  const visible = rgb.map((share) => Math.min(1, Math.max(0, share)));
  return times(toLab, times(toCones, visible).map(Math.cbrt));
}

function times(matrix: Matrix, vector: readonly number[]): number[] {
  return matrix.map((row) => row.reduce((sum, value, at) => sum + value * (vector[at] ?? 0), 0));
}

function distance(one: readonly number[], other: readonly number[]): number {
  return Math.hypot(...one.map((value, at) => value - (other[at] ?? 0)));
}
