'use client';
import { type ReactElement, useState } from 'react';
import { RuleForm } from '@/app/(dashboard)/compliance/_components/rule-form/rule-form';
import type {
  EnteredRule,
  RuleReference,
  RuleSource,
  RuleTypeForm,
} from '@/common/packs/rule-form';

interface EditRuleProps {
  readonly reference: RuleReference;
  readonly source: RuleSource;
  readonly type: RuleTypeForm;
  readonly values: EnteredRule;
}

export function EditRule({ reference, source, type, values }: EditRuleProps): ReactElement {
  // A refresh of the page must not hide a deployment that happened meanwhile.
  const [base] = useState(source.base);
  return (
    <RuleForm
      type={type}
      first={values}
      source={source}
      editOf={(edited) => ({ does: 'update', ...reference, base, values: edited })}
    />
  );
}
