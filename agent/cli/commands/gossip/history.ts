import type { Output, Paint } from '@/agent/cli/output';
import { withStandardNames } from '@/common/base/standard-names';
import type { MemberChange } from '@/common/fleet/member';
import { defineCommand } from '../../define-command';
import { evidenceText, namesOf } from '../../format/member-text';
import { timestampText } from '../../format/timestamp-text';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';

const CHANGE_LABELS: Record<MemberChange['change'], readonly [Paint | null, string]> = {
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

export default defineCommand({
  path: 'gossip history',
  summary: 'List membership events, oldest first.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const [changes, members] = await Promise.all([client.memberHistory(), client.members()]);
      if (options.json) {
        out.json(withStandardNames(changes, ['*.accusations.*.accuser', '*.accusations']));
        return 0;
      }
      if (changes.length === 0) {
        out.line('No events yet.');
        return 0;
      }
      const nameOf = namesOf(members);
      const isZoned = new Set(changes.map(({ zone }) => zone)).size > 1;
      const why = (change: MemberChange) =>
        [change.detail, evidenceText(change, nameOf)].filter((text) => text !== '').join('; ');
      await out.table({
        columns: [
          { title: 'time (UTC)' },
          ...(isZoned ? [{ title: 'zone' }] : []),
          { title: 'name' },
          { title: 'event' },
          { title: 'reason', flexible: true },
        ],
        rows: changes.map((change) => [
          timestampText(change.atMs),
          ...(isZoned ? [change.zone] : []),
          change.name,
          changeText(change.change, out),
          why(change),
        ]),
      });
      return 0;
    });
  },
});

/** Formats a member change with a symbol, so that colour is never the only indicator. */
function changeText(change: MemberChange['change'], out: Output): string {
  const [paint, words] = CHANGE_LABELS[change];
  return paint === null ? words : out.paint(paint, words);
}
