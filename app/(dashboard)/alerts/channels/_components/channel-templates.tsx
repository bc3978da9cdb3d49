import { useState } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { TextArea } from '@/app/_components/ui/text-area';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { TEXT_FIELDS } from '@/common/alerting/channels/text/text-fields';
import type { ChannelErrors, ChannelFields } from './channel-form';

interface ChannelTemplatesProps {
  readonly fields: ChannelFields;
  /** Errors with positions, by field name. */
  readonly errors: ChannelErrors['values'];
  readonly onChange: (change: Pick<ChannelFields, 'values'>) => void;
}

/** Custom templates that replace this channel type's default messages. */
export function ChannelTemplates({
  fields: { kind, values },
  errors,
  onChange,
}: ChannelTemplatesProps) {
  const sent: readonly string[] = CHANNEL_KINDS[kind].texts;
  const texts = TEXT_FIELDS.filter(({ name }) => sent.includes(name));
  const own = texts.filter(({ name }) => (values[name] ?? '') !== '');
  const [isOpen, setOpen] = useState(own.length > 0);
  // Stays open when the last error is fixed.
  if (!isOpen && own.length > 0) setOpen(true);
  if (texts.length === 0) return null;
  return (
    <Disclosure
      summary="Message templates"
      note={own.length === 0 ? 'default' : `custom: ${own.map(({ label }) => label).join(', ')}`}
      open={isOpen}
    >
      <div className="flex flex-col gap-5 pt-3">
        {texts.map(({ name, label, help, example }) => (
          <TextArea
            key={name}
            label={label}
            name={`channel-${name}`}
            rows={name === 'subject' ? 1 : 5}
            spellCheck={false}
            autoCapitalize="none"
            className="font-mono"
            placeholder={example}
            value={values[name] ?? ''}
            error={errors[name]}
            hint={help}
            onChange={({ target }) => onChange({ values: { ...values, [name]: target.value } })}
          />
        ))}
      </div>
    </Disclosure>
  );
}
