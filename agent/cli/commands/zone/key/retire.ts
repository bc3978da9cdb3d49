import { retireFormerKeys } from '@/agent/cluster/transport/key-rotation';
import { changeZoneKey, printStep } from '../../../change-zone-key';
import { defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';
import { negativeResult } from '../../../negative-result';
import { zoneOption } from '../../../zone-key-options';

export default defineCommand({
  path: 'zone key retire',
  summary:
    'Key rotation, step 3 of 3: retire the old key once all nodes use the new one. This cannot be undone.',
  options: { zone: zoneOption, json: jsonOption },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      const changed = await changeZoneKey(given, retireFormerKeys);
      if (options.json) out.json(changed);
      else printStep(out, changed, 'rotation is complete.');
      return 0;
    });
  },
});
