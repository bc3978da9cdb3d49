import { z } from 'zod';

/** 9999-12-31, the limit of date formats and database columns. */
export const WALL_MS_MAX = 253_402_300_799_999;

/** Wall clock time in milliseconds since the Unix epoch. */
export const moment = z.number().min(0).max(WALL_MS_MAX);
