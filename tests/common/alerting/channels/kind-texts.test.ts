import { expect, test } from 'vitest';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { TEXT_FIELDS } from '@/common/alerting/channels/text/text-fields';
import { writeMessage } from '@/common/alerting/channels/write-message';
import { aMessage } from './messages';

test.each(Object.values(CHANNEL_KINDS))(
  '$name sends exactly the texts that it declares',
  (kind) => {
    const values = Object.fromEntries(TEXT_FIELDS.map(({ name }) => [name, `template-of-${name}`]));
    const settings = { kind: kind.name, values: { ...values, command: '/bin/true' } };
    const sent = JSON.stringify(writeMessage(settings, aMessage()));
    const found = TEXT_FIELDS.map(({ name }) => name).filter((name) =>
      sent.includes(`template-of-${name}`),
    );
    expect(found).toEqual([...kind.texts]);
  },
);
