'use client';
import { parseAsString, useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import type { RuleTypeForm } from '@/common/packs/rule-form';
import { COMMON_JOBS, type RuleJob } from '../../_components/rule-form/common-jobs';
import { RuleForm } from '../../_components/rule-form/rule-form';

const JOB = parseAsString.withOptions({ history: 'push' });

/** The choice of a job or rule type, then its form. */
export function NewRule({ types }: { readonly types: readonly RuleTypeForm[] }): ReactElement {
  const [label, setLabel] = useQueryState('job', JOB);
  const job = COMMON_JOBS.find((each) => each.label === label);
  const type = types.find(({ name }) => name === (job?.type ?? label));
  if (type === undefined) {
    const all = types.map(({ name, summary }) => ({ label: name, example: summary }));
    return (
      <>
        <Choices title="Common jobs" jobs={COMMON_JOBS} onChoose={setLabel} />
        <LazyDisclosure summary="All rule types">
          <Choices title="Rule types" jobs={all} onChoose={setLabel} />
        </LazyDisclosure>
      </>
    );
  }
  const { parameters = {}, commands = '' } = job ?? {};
  return (
    <>
      <div className="flex flex-wrap items-center gap-3">
        <h2 className="font-medium">{label}</h2>
        <Button variant="quiet" onClick={() => void setLabel(null)}>
          Choose another job
        </Button>
      </div>
      <RuleForm
        key={label}
        type={type}
        example={job?.example}
        shown={job && Object.keys(parameters)}
        first={{ type: type.name, title: '', why: '', group: '', parameters, commands }}
        editOf={(values) => ({ does: 'create', values })}
      />
    </>
  );
}

interface ChoicesProps {
  readonly title: string;
  readonly jobs: readonly Pick<RuleJob, 'label' | 'example'>[];
  readonly onChoose: (label: string) => unknown;
}

function Choices({ title, jobs, onChoose }: ChoicesProps): ReactElement {
  return (
    <Card title={title}>
      <ul className="grid gap-2 sm:grid-cols-2 xl:grid-cols-3">
        {jobs.map(({ label, example }) => (
          <li key={label}>
            <button
              type="button"
              onClick={() => onChoose(label)}
              className="flex size-full flex-col rounded-md border border-line p-3 text-left transition-colors hover:bg-hover"
            >
              <span className="font-medium">{label}</span>
              <span className="text-small text-ink-3">{example}</span>
            </button>
          </li>
        ))}
      </ul>
    </Card>
  );
}
