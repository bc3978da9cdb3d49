'use client';
import { type RefObject, useEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { RenderQueue } from './render-queue';

const turns = new RenderQueue({
  next: (draw) => void requestAnimationFrame(draw),
  nowMs: () => performance.now(),
});

/**
 * A value that is costly to show, and changes on all charts of a page at once: each takes it up in its
 * turn, and those out of sight when they come into it.
 * @param isEmpty of a value in whose place the next one is taken at once: people wait for it
 * @returns the value as it is shown now
 */
export function useQueuedRender<T>(
  value: T,
  element: RefObject<Element | null>,
  isEmpty: (value: T) => boolean,
): T {
  const [shown, setShown] = useState(value);
  const isInSight = useRef(true);
  const take = useRef(() => {});

  if (value !== shown && isEmpty(shown)) setShown(() => value);

  useEffect(() => {
    take.current = () => {
      // At once, so that its cost counts for this frame.
      if (value !== shown) turns.wait(take, () => flushSync(() => setShown(() => value)));
    };
    if (isInSight.current) take.current();
  }, [value, shown]);

  useEffect(() => {
    const target = element.current;
    if (target === null) return;
    const observer = new IntersectionObserver((entries) => {
      isInSight.current = entries.at(-1)?.isIntersecting ?? true;
      if (isInSight.current) take.current();
    });
    observer.observe(target);
    return () => {
      observer.disconnect();
      turns.leave(take);
    };
  }, [element]);

  return shown;
}
