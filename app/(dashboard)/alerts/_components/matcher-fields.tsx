import { GroupSetField } from '@/app/_components/group-set-field';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';

/** Matcher fields as typed. */
export interface TypedMatcher {
  readonly group: string;
  /** `web.shop web.*` */
  readonly roles: string;
  /** `linux.memory linux.*` */
  readonly checks: string;
  /** One name per line. */
  readonly items: string;
}

interface MatcherFieldsProps {
  /** Label of the group field: `On nodes in groups`. */
  readonly groupLabel: string;
  readonly fields: TypedMatcher;
  readonly errors: { readonly [Field in keyof TypedMatcher]?: string | undefined };
  readonly onChange: (change: Partial<TypedMatcher>) => void;
}

/** Group, role, check and item matchers for a route or silence. */
export function MatcherFields({ groupLabel, fields, errors, onChange }: MatcherFieldsProps) {
  return (
    <div className="grid items-start gap-5 sm:grid-cols-2">
      <div className="flex flex-col gap-1.5 sm:col-span-2">
        <span className="font-medium">{groupLabel}</span>
        <GroupSetField
          label={groupLabel}
          placeholder="all nodes"
          value={fields.group}
          onChange={(group) => onChange({ group })}
        />
      </div>
      <TextField
        label="Services"
        name="matcher-roles"
        {...NAMES}
        placeholder="any service"
        value={fields.roles}
        error={errors.roles}
        hint="A service such as web.shop, or web.* for all services in a pack."
        onChange={({ target }) => onChange({ roles: target.value })}
      />
      <TextField
        label="Checks, monitors and rules"
        name="matcher-checks"
        {...NAMES}
        placeholder="all alerts"
        value={fields.checks}
        error={errors.checks}
        hint="Such as linux.memory, monitors.shop or rules.HighLoad. Use linux.* for a whole pack."
        onChange={({ target }) => onChange({ checks: target.value })}
      />
      <div className="sm:col-span-2">
        <TextArea
          label="Items"
          name="matcher-items"
          {...NAMES}
          rows={2}
          placeholder="all items"
          value={fields.items}
          error={errors.items}
          hint="One per line, such as /data or cron.service."
          onChange={({ target }) => onChange({ items: target.value })}
        />
      </div>
    </div>
  );
}

const NAMES = { autoComplete: 'off', autoCapitalize: 'none', spellCheck: false } as const;
