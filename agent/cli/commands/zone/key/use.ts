import { useNextKey } from '@/agent/cluster/transport/key-rotation';
import { changeZoneKey, printStep } from '../../../change-zone-key';
import { defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';
import { negativeResult } from '../../../negative-result';
import { zoneOption } from '../../../zone-key-options';

export default defineCommand({
  path: 'zone key use',
  summary: 'Key rotation, step 2 of 3: encrypt with the new key once all nodes accept it.',
  options: { zone: zoneOption, json: jsonOption },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      const changed = await changeZoneKey(given, useNextKey);
      if (options.json) out.json(changed);
      else printStep(out, changed, 'opsbro zone key retire');
      return 0;
    });
  },
});
