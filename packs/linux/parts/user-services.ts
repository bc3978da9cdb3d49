import type { Survey } from './part-ledger';
import type { Services } from './running-services';

/** Some enabled services do their work at the start and exit. */
const LEARN_MS = 60_000;

export function surveyUserServices({ running, ofUsers }: Services): Survey {
  return {
    sightings: ofUsers.flatMap(({ name }) => {
      const ageMs = running.get(name)?.main.ageMs;
      return ageMs === undefined ? [] : { name, unit: name, title: name, ageMs, learnMs: LEARN_MS };
    }),
    describe: ({ name }) => `the user service ${name} is running`,
    absenceOf({ name }) {
      const enabled = ofUsers.find((one) => one.name === name);
      if (enabled === undefined) return 'removed';
      if (enabled.isManagerChanging) return 'paused';
      const status = `systemctl --user -M ${name.split('/', 1)[0]}@ status ${enabled.unit}`;
      return { problem: `the user service ${name} is enabled but not running: see ${status}` };
    },
  };
}
