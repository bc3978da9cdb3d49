'use client';

import { type RefObject, useEffect, useState } from 'react';

/** Whether an element is displayed, and in or near the viewport. */
export function useIsVisible(element: RefObject<Element | null>): boolean {
  const [isVisible, setIsVisible] = useState(false);
  useEffect(() => {
    const target = element.current;
    if (target === null) return;
    const observer = new IntersectionObserver(
      (entries) => setIsVisible(entries.at(-1)?.isIntersecting ?? false),
      { rootMargin: '64px' },
    );
    observer.observe(target);
    return () => observer.disconnect();
  }, [element]);
  return isVisible;
}
