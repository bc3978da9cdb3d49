import { HISTOGRAM_FUNCTIONS } from './histogram-functions';
import type { InstantFunction } from './instant-function';
import { LABEL_FUNCTIONS } from './label-functions';
import { VALUE_FUNCTIONS } from './value-functions';

export const INSTANT_FUNCTIONS: ReadonlyMap<string, InstantFunction> = new Map(
  Object.entries({ ...VALUE_FUNCTIONS, ...LABEL_FUNCTIONS, ...HISTOGRAM_FUNCTIONS }),
);
