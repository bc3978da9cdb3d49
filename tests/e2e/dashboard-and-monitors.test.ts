// Covers: app/_components, app/_lib, app/(dashboard)/_components, app/(dashboard)/page.tsx
// Covers: app/(dashboard)/nodes, scripts/lib/launcher.mjs
// Covers: app/(dashboard)/monitors, server/monitors, server/monitors/parents
import { describe, expect, test } from 'vitest';
import { consoleApi } from './support/console-api';
import { type FirstVisit, signUp } from './support/dashboard';
import { launch } from './support/launched';
import { currentSite, setUpSite } from './support/site';

let first: FirstVisit;

setUpSite(launch, async (launched, browser) => {
  first = await signUp(browser, launched);
  const { rows } = await consoleApi(launched).nodes.list.query({});
  return { session: first.session, nodeId: rows[0]?.id ?? expect.unreachable() };
});

describe('the first visit', () => {
  test('ends on real metrics from this host', () => {
    const { launched } = currentSite();
    console.info(
      `launcher ready after ${launched.startSeconds.toFixed(1)} s, first metric on the page after ${first.firstMetricSeconds.toFixed(1)} s`,
    );
    expect(first.faults).toEqual([]);
  });
});

describe('dashboard', () => import('./parts/dashboard'));
describe('monitors', () => import('./parts/monitors'));
