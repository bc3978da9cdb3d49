import { notFound, redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { editorPath } from '../_components/editor-path';
import { EditRule } from './_components/edit-rule';

export const metadata = { title: 'Edit rule' };

interface EditRulePageProps {
  readonly params: Promise<{ rules: string; rule: string }>;
}

export default async function EditRulePage({ params }: EditRulePageProps): Promise<ReactElement> {
  const { rules, rule } = await params;
  const page = `/compliance/${rules}/${rule}`;
  if ((await requireUser(`${page}/edit`)).role === 'viewer') redirect(page);
  const api = await serverApi();
  const reference = { rules: decodeURIComponent(rules), rule: decodeURIComponent(rule) };
  const source = await api.packs.ruleSource(reference).catch((error: unknown) => {
    if (isMissing(error)) return null;
    throw error;
  });
  if (source === null) notFound();
  const { values } = source;
  const type = (await api.packs.ruleTypes()).find(({ name }) => name === values?.type);
  if (values === null || type === undefined) redirect(editorPath(source));
  return (
    <>
      <PageHeader
        title="Edit rule"
        trail={[
          { href: '/compliance', label: 'Compliance' },
          { href: page, label: values.title },
        ]}
        note={source.isBuiltIn ? `This overrides the built-in file ${source.path}.` : source.path}
        actions={<ButtonLink href={editorPath(source)}>Edit as YAML</ButtonLink>}
      />
      <PermissionNotice grant="enforce" action="Previewing and deploying a rule" />
      <EditRule {...{ reference, source, type, values }} />
    </>
  );
}
