'use client';
import { useMutation } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type FormEvent, type ReactElement, useState } from 'react';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { FormSection } from '@/app/_components/ui/form-section';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { formErrors } from '@/app/_lib/field-errors';
import { useTRPC } from '@/app/_lib/trpc';
import type {
  EnteredRule,
  RuleDraft,
  RuleEdit,
  RuleField,
  RuleSource,
  RuleTypeForm,
} from '@/common/packs/rule-form';
import { GroupNameField } from './group-name-field';
import { RuleReview } from './rule-review';
import { SchemaField } from './schema-field';

interface RuleFormProps {
  readonly type: RuleTypeForm;
  readonly first: EnteredRule;
  readonly example?: string | undefined;
  /** The optional parameters that are not folded away. Default: the first ones, and those set. */
  readonly shown?: readonly string[] | undefined;
  /** Absent for a new rule. */
  readonly source?: Pick<RuleSource, 'conditions' | 'hasGroupField'>;
  readonly editOf: (values: EnteredRule) => RuleEdit;
}

/** Rule types list their main parameters first. */
const MAIN_FIELDS = 3;

/** The fields of any rule type, and the review before a deployment. */
export function RuleForm(props: RuleFormProps): ReactElement {
  const { type, first, example, shown, source, editOf } = props;
  const router = useRouter();
  const [values, setValues] = useState(first);
  const [isSubmitted, setIsSubmitted] = useState(false);
  const drafting = useMutation(useTRPC().packs.draftRule.mutationOptions());
  const missing = missingFields(type, values);
  const names = ['title', 'why', 'group', 'commands', ...type.fields.map(({ name }) => name)];
  const refused = formErrors(drafting.error, names);
  const errors = { ...refused.fields, ...drafting.data?.fieldErrors, ...(isSubmitted && missing) };
  const change = (changed: Partial<EnteredRule>): void => {
    drafting.reset();
    setValues({ ...values, ...changed });
  };
  const input = (field: RuleField): ReactElement => (
    <SchemaField
      key={field.name}
      field={field}
      value={values.parameters[field.name] ?? ''}
      error={errors[field.name]}
      onChange={(text) => change({ parameters: { ...values.parameters, [field.name]: text } })}
    />
  );
  const main = type.fields.filter(
    ({ name, isRequired }, at) =>
      isRequired || (shown?.includes(name) ?? (at < MAIN_FIELDS || first.parameters[name])),
  );
  const others = type.fields.filter((field) => !main.includes(field));

  function submit(event: FormEvent): void {
    event.preventDefault();
    setIsSubmitted(true);
    if (Object.keys(missing).length === 0) drafting.mutate({ edit: editOf(values) });
  }

  return (
    <div className="grid items-start gap-4 lg:grid-cols-2">
      <Card title={type.name} note={type.summary}>
        <form noValidate onSubmit={submit} className="flex flex-col gap-5">
          <RolloutNotice subject="A rule" />
          <TextField
            label="Rule name"
            name="title"
            autoComplete="off"
            maxLength={200}
            placeholder={example}
            value={values.title}
            error={errors.title}
            onChange={({ target }) => change({ title: target.value })}
          />
          {main.map(input)}
          {others.length > 0 && (
            <FormSection summary="More options" hasError={others.some(({ name }) => errors[name])}>
              <div className="flex flex-col gap-5 pt-3">{others.map(input)}</div>
            </FormSection>
          )}
          <TextArea
            label="Commands after a change (optional)"
            name="commands"
            rows={2}
            spellCheck={false}
            className="font-mono"
            placeholder="systemctl reload nginx"
            hint="One per line, without a shell. An audit never runs them."
            value={values.commands}
            error={errors.commands}
            onChange={({ target }) => change({ commands: target.value })}
          />
          {source?.hasGroupField !== false && (
            <GroupNameField
              label="Node group (optional)"
              hint="Empty means all nodes."
              value={values.group}
              error={errors.group}
              onChange={(group) => group !== values.group && change({ group })}
            />
          )}
          {source?.conditions.map((condition) => (
            <p key={condition} className="text-ink-2 [overflow-wrap:anywhere]">
              It applies only where <code className="font-mono text-small">{condition}</code>.
            </p>
          ))}
          <TextField
            label="Why (optional)"
            name="why"
            autoComplete="off"
            maxLength={1_000}
            hint="Shown with the results and in reports."
            value={values.why}
            error={errors.why}
            onChange={({ target }) => change({ why: target.value })}
          />
          <FormError>
            {refused.rest?.message ?? (drafting.data?.errors.join(' ') || undefined)}
          </FormError>
          <div>
            <Button type="submit" variant="primary" busy={drafting.isPending}>
              Review
            </Button>
          </div>
        </form>
      </Card>
      {isValid(drafting.data) && (
        <Card title="Review">
          <RuleReview
            draft={drafting.data}
            reason={`${source ? 'Edit' : 'Add'} rule ${values.title}`}
            note={source ? undefined : 'A new rule only audits. Enforce it later on its page.'}
            onDeployed={({ rules, rule }) =>
              router.push(`/compliance/${encodeURIComponent(rules)}/${encodeURIComponent(rule)}`)
            }
          />
        </Card>
      )}
    </div>
  );
}

function missingFields({ fields }: RuleTypeForm, values: EnteredRule): Record<string, string> {
  const required = fields.filter(({ isRequired }) => isRequired).map(({ name }) => name);
  const texts: Readonly<Record<string, string>> = { ...values.parameters, title: values.title };
  const empty = ['title', ...required].filter((name) => !texts[name]?.trim());
  return Object.fromEntries(empty.map((name) => [name, 'This field is required.']));
}

function isValid(draft: RuleDraft | undefined): draft is RuleDraft {
  return draft?.errors.length === 0 && Object.keys(draft.fieldErrors).length === 0;
}
