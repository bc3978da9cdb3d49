import { expect, test } from 'vitest';
import { OVERVIEW_TOPICS } from '@/app/(dashboard)/_components/overview-topics';
import { channelProgress, setupSteps } from '@/app/(dashboard)/_components/setup-steps';
import { TIMELINE_TOPICS } from '@/common/fleet/timeline';

const agent = { admission: 'active', lastReportMs: 1 } as const;

test.each([
  ['no other node', [], false],
  ['a device', [{ ...agent, deviceState: 'live' }], false],
  ['a node that awaits approval', [{ ...agent, admission: 'pending' }], false],
  ['a revoked node', [{ ...agent, admission: 'revoked' }], false],
  ['a node that never reported', [{ ...agent, lastReportMs: null }], false],
  ['another agent', [agent], true],
] as const)('the second node step, with the local agent and %s', (_, others, isDone) => {
  const steps = setupSteps({ channel: 'none', monitors: 0, nodes: [agent, ...others] });
  expect(steps.map((step) => step.isDone)).toEqual([false, false, isDone]);
});

test('agents outside the listed nodes complete the second node step', () => {
  const steps = setupSteps({ channel: 'none', monitors: 0, nodes: [agent], agents: 30 });
  expect(steps.at(-1)).toMatchObject({ isDone: true, text: '30 nodes added.' });
});

test('a channel counts only if the same channel is enabled and has delivered', () => {
  const untested = { isOn: true, deliveredMs: null };
  const disabled = { isOn: false, deliveredMs: 1 };
  expect(channelProgress([])).toBe('none');
  expect(channelProgress([disabled])).toBe('disabled');
  expect(channelProgress([disabled, untested])).toBe('untested');
  expect(channelProgress([untested, { isOn: true, deliveredMs: 1 }])).toBe('working');
});

test('the overview omits only group events', () => {
  expect(TIMELINE_TOPICS.filter((topic) => !OVERVIEW_TOPICS.includes(topic))).toEqual(['group']);
});
