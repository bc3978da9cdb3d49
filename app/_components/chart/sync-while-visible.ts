import uPlot from 'uplot';

/** All charts of a page share one cross-hair. */
export const SYNC_KEY = 'charts';

/**
 * Synchronises a chart's crosshair only while it is visible. A page may have fifty charts, each as
 * costly to update as the hovered one.
 * @param chart already subscribed by uPlot
 * @returns a cleanup function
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
      // Clear the crosshair so that it does not reappear at an outdated position.
      chart.setCursor({ left: -10, top: -10 });
    }
  });
  observer.observe(element);
  return () => observer.disconnect();
}
