'use client';
import type { FormEvent } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { GroupSetField } from '@/app/_components/group-set-field';
import { CheckField } from '@/app/_components/ui/check-field';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { addressRangeError } from '@/app/_lib/address-range';
import { HOST_PERMISSION_NAMES, HOST_PERMISSIONS } from '@/common/fleet/host-permissions';
import { DnsHint } from './dns-hint';
import {
  EXPIRY_LABELS,
  expiriesFor,
  groupsError,
  type JoinFields,
  noteError,
  type TokenRequest,
  tokenRequestOf,
  usesError,
  zoneError,
} from './join-fields';
import { LoopbackNotice } from './loopback-notice';

interface JoinFormProps {
  readonly fields: JoinFields;
  readonly onChange: (fields: JoinFields) => void;
  readonly busy: boolean;
  readonly error: string | undefined;
  readonly onSubmit: (wanted: TokenRequest) => void;
  readonly onClose: () => void;
}

/** Token uses, expiry and groups. The defaults suit a single host. */
export function JoinForm({ fields, onChange, busy, error, onSubmit, onClose }: JoinFormProps) {
  const wanted = tokenRequestOf(fields);
  const set = (change: Partial<JoinFields>) => onChange({ ...fields, ...change });
  const expiries = expiriesFor(fields.uses);

  function submit(event: FormEvent) {
    event.preventDefault();
    if (wanted !== undefined) onSubmit(wanted);
  }

  return (
    <DialogForm
      onSubmit={submit}
      does="Show install command"
      saving={{ isPending: busy, error: error === undefined ? null : { message: error } }}
      disabled={wanted === undefined}
      onCancel={onClose}
    >
      <LoopbackNotice />
      <p className="text-ink-2">
        Generate a command to run as root on the new host. It downloads the agent from this server,
        starts it as a service and enrols the node. No other network access is needed.
      </p>
      <div className="grid gap-5 sm:grid-cols-2">
        <TextField
          label="Number of hosts"
          name="uses"
          inputMode="numeric"
          autoComplete="off"
          value={fields.uses}
          validate={usesError}
          onChange={({ target }) => set({ uses: target.value })}
        />
        <SelectField
          label="Valid for"
          value={expiries.includes(fields.expiry) ? fields.expiry : '24h'}
          onChange={(expiry) => set({ expiry })}
          options={expiries.map((value) => ({ value, label: EXPIRY_LABELS[value] }))}
        />
      </div>
      <GroupSetField
        label="Groups"
        name="groups"
        placeholder="web canary"
        showsCount={false}
        value={fields.groups}
        validate={groupsError}
        hint="Existing or new groups, separated by spaces. You can change them later."
        onChange={(groups) => set({ groups })}
      />
      <CheckField
        label="Require approval"
        hint="The node stays pending until an admin reviews its details and approves it."
        checked={fields.needsApproval}
        onChange={(needsApproval) => set({ needsApproval })}
      />
      <CheckField
        label="Resolve service names on this host"
        hint={
          fields.connectDns ? (
            <DnsHint zone={fields.zone} />
          ) : (
            'Connects systemd-resolved to the agent.'
          )
        }
        checked={fields.connectDns}
        onChange={(connectDns) => set({ connectDns })}
      />
      <Permissions fields={fields} onChange={set} />
      <More fields={fields} onChange={set} />
      <CopyAs path="enrolment.create" input={wanted} />
    </DialogForm>
  );
}

interface SectionProps {
  readonly fields: JoinFields;
  readonly onChange: (change: Partial<JoinFields>) => void;
}

function Permissions({ fields: { allow }, onChange }: SectionProps) {
  return (
    <fieldset className="flex flex-col gap-2">
      <legend className="mb-1 font-medium">Allow on this host</legend>
      <p className="text-small text-ink-3">
        Each box adds a flag to the command. The host's owner can narrow or revoke it with{' '}
        <code className="font-mono">opsbro agent allow</code>.
      </p>
      {HOST_PERMISSION_NAMES.map((name) => (
        <CheckField
          key={name}
          label={HOST_PERMISSIONS[name].label}
          hint={HOST_PERMISSIONS[name].hint}
          checked={allow.includes(name)}
          onChange={(isChecked) =>
            onChange({
              allow: isChecked ? [...allow, name] : allow.filter((other) => other !== name),
            })
          }
        />
      ))}
    </fieldset>
  );
}

function More({ fields, onChange }: SectionProps) {
  return (
    <Disclosure summary="Zone, address range, note">
      <div className="mt-3 grid gap-5 sm:grid-cols-2">
        <TextField
          label="Zone"
          name="zone"
          autoComplete="off"
          spellCheck={false}
          autoCapitalize="none"
          value={fields.zone}
          validate={zoneError}
          hint="Location, for example paris or rack-4"
          onChange={({ target }) => onChange({ zone: target.value })}
        />
        <TextField
          label="Allowed addresses"
          name="addressRange"
          autoComplete="off"
          spellCheck={false}
          placeholder="anywhere"
          value={fields.addressRange}
          validate={addressRangeError}
          hint="IP address or CIDR range, such as 10.1.0.0/16"
          onChange={({ target }) => onChange({ addressRange: target.value })}
        />
        <div className="sm:col-span-2">
          <TextField
            label="Note"
            name="note"
            autoComplete="off"
            value={fields.note}
            validate={noteError}
            hint="Shown next to the token and the nodes enrolled with it."
            onChange={({ target }) => onChange({ note: target.value })}
          />
        </div>
      </div>
    </Disclosure>
  );
}
