'use client';
import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { SelectField } from '@/app/_components/ui/select-field';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { AccessRemoval } from '@/common/compliance/access/access-removal';
import { NameList } from '../../_components/name-list';
import type { KeyRow } from '../../_components/prepare-access';
import { RemovalReview } from './removal-review';

const ACTIONS = [
  { value: 'lock', label: 'Lock the account' },
  { value: 'delete', label: 'Delete the account' },
] as const;

const EFFECTS = {
  lock: 'Locks the password and expires the account, which also stops key logins, and ends its sessions and processes. Files stay, and it can be unlocked.',
  delete:
    'Ends its sessions and processes, and deletes the account with its key files, sudo entries and jobs. The home directory stays.',
};

interface RemovalFormProps {
  /** Undefined to remove only keys. */
  readonly account: string | undefined;
  readonly keys: readonly KeyRow[];
  /** The fingerprints that start selected. */
  readonly selected: readonly string[];
}

export function RemovalForm({ account, keys, selected }: RemovalFormProps): ReactElement {
  const [action, setAction] = useState<'lock' | 'delete'>('lock');
  const [fingerprints, setFingerprints] = useState([...selected]);
  const [reason, setReason] = useState('');
  const removal: AccessRemoval = {
    ...(account && { account: { name: account, action } }),
    fingerprints,
  };
  const { data, error, refetch } = useQuery(
    useTRPC().hostAccess.draftRemoval.queryOptions(removal, { retry: false, staleTime: 0 }),
  );
  const toggle = (fingerprint: string, isOn: boolean): void =>
    setFingerprints([
      ...fingerprints.filter((each) => each !== fingerprint),
      ...(isOn ? [fingerprint] : []),
    ]);
  return (
    <div className="flex max-w-3xl flex-col gap-4">
      {account !== undefined && (
        <Card title="Account">
          <SelectField
            label="Action"
            options={ACTIONS}
            value={action}
            onChange={setAction}
            hint={EFFECTS[action]}
          />
        </Card>
      )}
      {keys.length > 0 && (
        <Card title="SSH keys" note="revoked for every account">
          <div className="flex flex-col gap-3 [overflow-wrap:anywhere]">
            {keys.map((key) => (
              <KeyChoice
                key={key.fingerprint}
                row={key}
                account={account}
                isOn={fingerprints.includes(key.fingerprint)}
                onChange={(isOn) => toggle(key.fingerprint, isOn)}
              />
            ))}
            <p className="text-small text-ink-3">
              Revoking a key does not end sessions that are already open.
            </p>
          </div>
        </Card>
      )}
      {error !== null && <ErrorCard title="Cannot draft the rules">{error.message}</ErrorCard>}
      {error === null && data === undefined && <Skeleton className="h-64" />}
      {error === null && data !== undefined && (
        <RemovalReview
          key={JSON.stringify(removal)}
          removal={removal}
          drafted={data}
          reason={reason}
          onReason={setReason}
          onRefused={() => void refetch()}
        />
      )}
    </div>
  );
}

interface KeyChoiceProps {
  readonly row: KeyRow;
  readonly account: string | undefined;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

function KeyChoice({
  row: { fingerprint, comments, uses },
  account,
  isOn,
  onChange,
}: KeyChoiceProps) {
  const others = uses.map((use) => use.account).filter((name) => name !== account);
  const warning = `Unless you revoke it, this key is still authorized for ${others.join(', ')}.`;
  return (
    <CheckField
      label={`Revoke ${comments.join(', ') || 'the key without a comment'}`}
      checked={isOn}
      onChange={onChange}
      hint={
        <>
          <p className="font-mono">{fingerprint}</p>
          {uses.map((use) => (
            <p key={use.account}>
              {use.account} on <NameList names={use.nodes} />
            </p>
          ))}
          <WarningList warnings={!isOn && others.length > 0 ? [warning] : []} />
        </>
      }
    />
  );
}
