import { percentText } from '@/common/monitoring/availability';
import {
  type PublicState,
  type PublicStatus,
  STATE_LABELS,
  worstState,
} from '@/common/monitoring/public-status';
import { xmlText } from './xml-text';

const NO_DATA = '#64748b';
const NEUTRAL = '#1d4ed8';
const COLOURS: Readonly<Partial<Record<PublicState, string>>> = {
  ok: '#0f766e',
  warning: '#a16207',
  critical: '#b91c1c',
  maintenance: NEUTRAL,
};
const PADDING = 7;

/**
 * An SVG badge. If it covers several services, it shows the worst.
 * @param label a service's public name, or null for the whole page
 * @returns undefined for a service that is not published
 */
export function statusBadge(
  status: PublicStatus,
  label: string | null,
  show: 'status' | 'uptime',
): string | undefined {
  const services = status.components.filter((one) => label === null || one.label === label);
  if (label !== null && services.length === 0) return undefined;
  const name = label ?? status.title;
  if (show === 'status') {
    const state = label === null ? status.state : worstState(services.map((one) => one.state));
    return render(name, STATE_LABELS[state], COLOURS[state] ?? NO_DATA);
  }
  const percents = services.flatMap(({ uptimePercent }) => uptimePercent ?? []);
  return percents.length === 0 || percents.length < services.length
    ? render(name, STATE_LABELS.unknown, NO_DATA)
    : render(name, `${percentText(Math.min(...percents))} uptime`, NEUTRAL);
}

/** An estimate. `textLength` fits the text to it in any font. */
function widthOf(text: string): number {
  return [...text].reduce((sum, character) => {
    if (/[ .,:'fijlrtI]/.test(character)) return sum + 4;
    return sum + (/[mwMW%]/.test(character) || character >= '\u2e80' ? 11 : 7);
  }, 2 * PADDING);
}

function render(name: string, value: string, colour: string): string {
  const [left, right] = [widthOf(name), widthOf(value)];
  const part = (text: string, x: number, width: number, fill: string): string =>
    `<rect x="${x}" width="${width}" height="20" fill="${fill}"/>
  <text x="${x + PADDING}" y="14" fill="#fff" textLength="${width - 2 * PADDING}" lengthAdjust="spacingAndGlyphs">${xmlText(text)}</text>`;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${left + right}" height="20" role="img" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11">
  <title>${xmlText(`${name}: ${value}`)}</title>
  ${part(name, 0, left, '#3f3f46')}
  ${part(value, left, right, colour)}
</svg>
`;
}
