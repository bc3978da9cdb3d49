import { expect } from 'vitest';
import { CURRENT, type Release } from '../paths';
import { INTENDED_DIFFERENCES } from './intended-differences';
import { type Behaviour, runPack, type Scenario } from './run-pack';
import type { WrittenPack } from './written-packs';

/** Most packs are the same in several releases. */
const currentRuns = new Map<string, Promise<Behaviour>>();

/** The current agent must do what the release does, apart from the listed differences. */
export async function expectSameBehaviour(
  release: Release,
  scenario: Scenario & Pick<WrittenPack, 'addedKey'>,
): Promise<void> {
  const [released, current] = await Promise.all([
    runPack(release.installation, scenario),
    runCurrent(withKey(scenario, scenario.addedKey)),
  ]);
  expect(Object.keys(released.files).length + released.commands.length, 'changes').not.toBe(0);
  let expected = released;
  for (const { pack, lastRelease, reason, apply } of INTENDED_DIFFERENCES) {
    if (pack !== scenario.name || release.number > lastRelease.number) continue;
    const changed = apply(expected);
    expect(changed, `a listed difference has no effect: ${reason}`).not.toEqual(expected);
    expected = changed;
  }
  const commands = scenario.isCatalogue ? expected.commands.toSorted() : expected.commands;
  expect(current).toEqual({ ...expected, commands });
}

function runCurrent(scenario: Scenario): Promise<Behaviour> {
  const key = JSON.stringify([scenario.pack, scenario.host]);
  const run = currentRuns.get(key) ?? runPack(CURRENT, scenario);
  currentRuns.set(key, run);
  return run;
}

function withKey(scenario: Scenario, line: string | undefined): Scenario {
  if (line === undefined) return scenario;
  const files = Object.entries(scenario.pack).map(([path, text]) => [
    path,
    /\/generators\/[^/]+\.yaml$/.test(path) ? `${text}${line}\n` : text,
  ]);
  return { ...scenario, pack: Object.fromEntries(files) };
}
