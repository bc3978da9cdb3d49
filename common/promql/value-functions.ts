/** @returns `undefined` where there is no value then */
type ValueFunction = (value: number, ...parameters: readonly number[]) => number | undefined;

interface Described {
  /** Numbers that it takes behind the metric. */
  readonly parameters: readonly [min: number, max: number];
  readonly apply: ValueFunction;
}

/** Functions that change each value by itself. */
export const VALUE_FUNCTIONS: Readonly<Record<string, Described>> = {
  abs: { parameters: [0, 0], apply: Math.abs },
  ceil: { parameters: [0, 0], apply: Math.ceil },
  floor: { parameters: [0, 0], apply: Math.floor },
  sqrt: { parameters: [0, 0], apply: Math.sqrt },
  exp: { parameters: [0, 0], apply: Math.exp },
  ln: { parameters: [0, 0], apply: Math.log },
  log2: { parameters: [0, 0], apply: Math.log2 },
  log10: { parameters: [0, 0], apply: Math.log10 },
  round: {
    parameters: [0, 1],
    apply: (value, to = 1) => Math.floor(value * (1 / to) + 0.5) / (1 / to),
  },
  clamp: {
    parameters: [2, 2],
    apply: (value, min = 0, max = 0) =>
      max < min ? undefined : Math.max(min, Math.min(max, value)),
  },
  clamp_min: { parameters: [1, 1], apply: (value, min = 0) => Math.max(min, value) },
  clamp_max: { parameters: [1, 1], apply: (value, max = 0) => Math.min(max, value) },
};
