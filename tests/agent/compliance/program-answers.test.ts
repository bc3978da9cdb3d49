import { expect, test } from 'vitest';
import { cachingAnswers } from '@/agent/compliance/inspection/program-answers';

function rig(code = 0) {
  const state = { calls: 0, nowMs: 0 };
  const ask = cachingAnswers(
    async () => ({ is: 'ended', code, stdout: String(++state.calls), stderr: '' }),
    () => state.nowMs,
  );
  return { state, ask };
}

test('an answer is reused until its inputs change', async () => {
  const { ask } = rig();
  await Promise.all([ask(['a'], { inputs: 'x' }), ask(['a'], { inputs: 'x' })]);
  expect(await ask(['a'], { inputs: 'x' })).toMatchObject({ stdout: '1' });
  expect(await ask(['a'], { inputs: 'y' })).toMatchObject({ stdout: '2' });
  expect(await ask(['b'], { inputs: 'y' })).toMatchObject({ stdout: '3' });
});

test('an answer without inputs, a failure and an old answer are not reused', async () => {
  const { ask, state } = rig();
  await ask(['a']);
  await ask(['a']);
  await ask(['a'], { inputs: 'x' });
  state.nowMs += 30 * 60_000;
  await ask(['a'], { inputs: 'x' });
  expect(state.calls).toBe(4);
  const failing = rig(1);
  await failing.ask(['a'], { inputs: 'x' });
  await failing.ask(['a'], { inputs: 'x' });
  expect(failing.state.calls).toBe(2);
});

test('a lasting answer does not expire', async () => {
  const { ask, state } = rig();
  await ask(['a'], { inputs: 'x', isLasting: true });
  state.nowMs += 24 * 60 * 60_000;
  await ask(['a'], { inputs: 'x', isLasting: true });
  expect(state.calls).toBe(1);
});
