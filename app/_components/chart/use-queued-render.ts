'use client';
import { type RefObject, useEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { RenderQueue } from './render-queue';

const turns = new RenderQueue({
  next: (draw) => void requestAnimationFrame(draw),
  nowMs: () => performance.now(),
});

/**
 * Defers an expensive value that changes on all charts at once. Charts update in turn, and
 * off-screen charts when they become visible.
 * @param isEmpty identifies placeholders, which are replaced immediately because the user is
 *   waiting
 * @returns the currently displayed value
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
      // Render synchronously so that the cost counts towards this frame's budget.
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
