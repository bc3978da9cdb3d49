import { sourceOf } from '@/common/alerting/problem-sources';
import { readSource } from '@/server/platform/problem-source';
import { PROBLEM_SOURCES } from '@/server/problem-sources';

/** The problems of all sources, and the recoveries of `known` ones. */
export async function findProblems(sql, nowMs = 0, origin = '', known = []) {
  const found = [];
  for (const source of PROBLEM_SOURCES) {
    const own = known.filter((one) => sourceOf(one) === source.name);
    const context = { sql, nowMs, origin, known: new Map(own.map((one) => [one.key, one])) };
    found.push(...(await readSource(source, context)));
  }
  return found;
}
