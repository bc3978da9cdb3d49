import uPlot from 'uplot';

/** All charts of a page share one cross-hair. */
export const SYNC_KEY = 'charts';

/**
 * Has a chart follow the cross-hair of the others only while it can be seen: a page may have fifty of
 * them, and each of them costs as much as the one under the pointer.
 * @param chart follows already, as uPlot has it
 * @returns what ends it
 */
export function syncWhileVisible(chart: uPlot, element: Element): () => void {
  const others = uPlot.sync(SYNC_KEY);
  let isFollowing = true;
  const observer = new IntersectionObserver((entries) => {
    const isSeen = entries.at(-1)?.isIntersecting ?? true;
    if (isSeen === isFollowing) return;
    isFollowing = isSeen;
    if (isSeen) others.sub(chart);
    else {
      others.unsub(chart);
      // So that it does not come back with a cross-hair where the pointer was long ago.
      chart.setCursor({ left: -10, top: -10 });
    }
  });
  observer.observe(element);
  return () => observer.disconnect();
}
