import { expect, test } from 'vitest';
import { RenderQueue } from '@/app/_components/chart/render-queue';

/** Manually triggered animation frames, on a clock that advances by the duration of the work. */
function frames() {
  let nowMs = 0;
  let next: (() => void) | undefined;
  return {
    source: {
      next: (draw: () => void) => {
        next = draw;
      },
      nowMs: () => nowMs,
    },
    spend: (ms: number) => {
      nowMs += ms;
    },
    /** @returns whether a frame was requested */
    draw(): boolean {
      const draw = next;
      next = undefined;
      draw?.();
      return draw !== undefined;
    },
  };
}

test('slow renders are spread over frames in request order', () => {
  const { source, spend, draw } = frames();
  const turns = new RenderQueue(source);
  const done: number[] = [];
  for (let chart = 0; chart < 5; chart += 1) {
    turns.wait({}, () => {
      done.push(chart);
      spend(4);
    });
  }
  const counts = [draw(), draw(), draw(), draw()];
  expect(counts).toEqual([true, true, true, false]);
  expect(done).toEqual([0, 1, 2, 3, 4]);
});

test('only the latest render of a caller runs, and cancelled ones are skipped', () => {
  const { source, draw } = frames();
  const turns = new RenderQueue(source);
  const [one, other] = [{}, {}];
  const done: string[] = [];
  turns.wait(one, () => done.push('old'));
  turns.wait(other, () => done.push('gone'));
  turns.wait(one, () => done.push('new'));
  turns.leave(other);
  draw();
  expect(done).toEqual(['new']);
});
