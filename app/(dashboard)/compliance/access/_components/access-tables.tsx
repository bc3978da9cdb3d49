'use client';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatCount } from '@/common/base/format';
import { NameList } from './name-list';
import {
  type AccountVariant,
  accountRows,
  keyRows,
  type Login,
  loginCauses,
  loginText,
  sudoText,
} from './prepare-access';
import { usePage } from './use-page';

interface TableProps {
  readonly logins: readonly Login[];
}

export function AccountTable({ logins }: TableProps): ReactElement {
  const accounts = accountRows(logins);
  const [rows, pages] = usePage(
    accounts.flatMap(({ variants }) => variants.map((variant, at) => ({ ...variant, at }))),
  );
  return (
    <>
      <Card flush title="Accounts" note={formatCount(accounts.length)}>
        <Table caption="Accounts" className="cards-on-phones">
          <TableHead
            columns={['Account', 'Nodes', 'SSH login', 'Keys', 'Sudo']}
            action="Remove access"
          />
          <tbody>
            {rows.map(({ at, ...variant }) => (
              <AccountRow key={`${variant.account.name} ${at}`} {...variant} isFirst={at === 0} />
            ))}
          </tbody>
        </Table>
      </Card>
      {pages}
    </>
  );
}

function AccountRow({ account, nodes, isFirst }: AccountVariant & { readonly isFirst: boolean }) {
  const { name, keys } = account;
  return (
    <tr>
      <RowTh className={isFirst ? 'font-medium' : 'text-ink-3'}>{name}</RowTh>
      <Td label="Nodes">
        <NameList names={nodes} />
      </Td>
      <Td label="SSH login" className="sm:max-w-xs">
        <Explained text={loginText(account)} causes={loginCauses(account)} />
      </Td>
      <Td label="Keys">
        {keys.length === 0 ? (
          'None'
        ) : (
          <NameList names={keys.map((key) => key.comment || key.fingerprint)} />
        )}
      </Td>
      <Td label="Sudo" className="[overflow-wrap:anywhere] sm:max-w-sm">
        <Explained text={sudoText(account)} causes={[account.causes?.admin ?? []].flat()} />
      </Td>
      <Td className="text-right">
        {isFirst && account.uid !== 0 && <RemoveLink of={name} query={{ account: name }} />}
      </Td>
    </tr>
  );
}

function Explained({
  text,
  causes,
}: {
  readonly text: string;
  readonly causes: readonly string[];
}) {
  return (
    <div>
      {text}
      {causes.map((cause) => (
        <span key={cause} className="block text-small text-ink-3 [overflow-wrap:anywhere]">
          {cause}
        </span>
      ))}
    </div>
  );
}

export function KeyTable({ logins }: TableProps): ReactElement {
  const keys = keyRows(logins);
  const [rows, pages] = usePage(keys);
  return (
    <>
      <Card flush title="SSH keys" note={formatCount(keys.length)}>
        <Table caption="SSH keys" className="cards-on-phones">
          <TableHead columns={['Key', 'Authorized for']} action="Remove access" />
          <tbody>
            {rows.map(({ fingerprint, type, comments, uses }) => (
              <tr key={fingerprint}>
                <RowTh className="[overflow-wrap:anywhere]">
                  <span className="font-medium">{comments.join(', ') || 'No comment'}</span>
                  <span className="block font-mono text-small text-ink-3">
                    {fingerprint} {type}
                  </span>
                </RowTh>
                <Td>
                  {uses.map(({ account, nodes }) => (
                    <p key={account}>
                      <span className="font-medium">{account}</span> on <NameList names={nodes} />
                    </p>
                  ))}
                </Td>
                <Td className="text-right">
                  <RemoveLink of={comments[0] ?? fingerprint} query={{ key: fingerprint }} />
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      </Card>
      {pages}
    </>
  );
}

function RemoveLink({
  of,
  query,
}: {
  readonly of: string;
  readonly query: Record<string, string>;
}) {
  const href = `/compliance/access/remove?${new URLSearchParams(query)}`;
  return (
    <ButtonLink href={href} prefetch={false} aria-label={`Remove access of ${of}`}>
      Remove access
    </ButtonLink>
  );
}
