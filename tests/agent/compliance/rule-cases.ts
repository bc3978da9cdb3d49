// Reads `rule-types/NAME.cases.yaml` for each registered type, for the tests that cover all types.
import { existsSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { z } from 'zod';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';

const FOLDER = 'tests/agent/compliance/rule-types';

const parameters = z.record(z.string(), z.unknown());

const linuxCases = z.strictObject({
  /** A rule that is not compliant on any host. */
  drifted: parameters,
  /** Rules with something to remediate on a fresh Debian. They may use the variables of `Site`. */
  converging: z.array(parameters).min(1),
  /** Types whose converging rules create what these need. */
  after: z.array(z.string()).default([]),
});

type Cases = z.output<typeof linuxCases>;

/** Test resources, which a case names as `$KEY`, `$URL` and so on. */
export interface Site {
  readonly KEY: string;
  readonly URL: string;
  readonly SHA256: string;
  readonly COMMIT: string;
  readonly GATEWAY: string;
}

/** @throws {Error} if a type that runs on Linux lacks a case */
export function readCases(types = RULE_TYPES): Map<string, Cases> {
  const all = new Map<string, Cases>();
  for (const { name, supportsWindows } of types) {
    const path = `${FOLDER}/${name}.cases.yaml`;
    const written = existsSync(path) ? parse(readFileSync(path, 'utf8')) : {};
    if (supportsWindows && written.isWindowsOnly) continue;
    const { data, error } = linuxCases.safeParse(written);
    if (error)
      throw new Error(
        `The rule type ${name} needs a drifted and a converging rule in ${path}. See "Add a rule type" in CONTRIBUTING.md.\n${z.prettifyError(error)}`,
      );
    all.set(name, data);
  }
  return all;
}

/** One non-compliant rule of each type, as a rules file lists them. */
export function driftedRules(): Record<string, object>[] {
  return [...readCases()].map(([type, { drifted }]) => ({ [type]: drifted }));
}

/** The converging rules of every type, in execution order. */
export function convergingRules(site: Site): [type: string, parameters: object][] {
  const cases = readCases();
  const withPrerequisites = (type: string): string[] => {
    const own = cases.get(type);
    if (own === undefined) throw new Error(`"after" names ${type}, which has no cases.`);
    return [...own.after.flatMap(withPrerequisites), type];
  };
  const expand = (_key: string, value: unknown) =>
    Object.entries(site).find(([name]) => value === `$${name}`)?.[1] ?? value;
  return [...new Set([...cases.keys()].flatMap(withPrerequisites))].flatMap((type) =>
    JSON.parse(JSON.stringify(cases.get(type)?.converging), expand).map((rule) => [type, rule]),
  );
}
