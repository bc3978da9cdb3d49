import type { MemberChange } from '@/common/fleet/member';
import type { Output, Paint } from '../output';

const WORDS: Record<MemberChange['change'], readonly [Paint | null, string]> = {
  joined: ['green', '+ joined'],
  suspected: ['yellow', '◆ suspected'],
  refuted: ['green', '● refuted'],
  died: ['red', '▲ dead'],
  returned: ['green', '● returned'],
  left: ['dim', '○ left'],
  forgotten: ['dim', '- forgotten'],
  renamed: [null, 'renamed'],
  'zone-changed': [null, 'zone changed'],
  'relay-changed': [null, 'relay'],
  'groups-changed': [null, 'groups'],
  twice: ['red', '▲ duplicate identity'],
};

/** Formats a member change with a symbol, so that colour is never the only indicator. */
export function changeText(change: MemberChange['change'], out: Output): string {
  const [paint, words] = WORDS[change];
  return paint === null ? words : out.paint(paint, words);
}
