import { expect, test } from 'vitest';
import { changeCauses, joinCauses, sharedText } from '@/common/alerting/engine/cause';

const MINUTE = 60_000;

/** Whether changes this far apart are grouped, for varying start times. */
function haveInCommon(apartMs: number): readonly boolean[] {
  return Array.from({ length: 21 }, (_, minute) => {
    const atMs = minute * MINUTE;
    const first = new Set(changeCauses('agent-started', atMs));
    return changeCauses('agent-started', atMs + apartMs).some((cause) => first.has(cause));
  });
}

test('changes within five minutes are always grouped, and those ten minutes apart never', () => {
  for (const apartMs of [0, 1, MINUTE, 5 * MINUTE]) {
    expect(haveInCommon(apartMs)).not.toContain(false);
  }
  expect(haveInCommon(10 * MINUTE)).not.toContain(true);
});

test('a common change is mentioned once', () => {
  const causes = [...changeCauses('agent-started', 0), 'role:web.shop', 'check:http.shop'];
  expect(sharedText(joinCauses(causes))).toEqual([
    'their agents had just started',
    'they belong to web.shop',
  ]);
});
