'use client';
import { keepPreviousData, skipToken, useMutation, useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { CheckField } from '@/app/_components/ui/check-field';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { TextField } from '@/app/_components/ui/text-field';
import { WarningList } from '@/app/_components/ui/warning-list';
import { focusError } from '@/app/_lib/focus-error';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { ChannelRow } from '@/common/alerting/channel';
import type { RouteEdit, RouteRow } from '@/common/alerting/route-view';
import { MatcherFields } from '../../_components/matcher-fields';
import { SeverityPicker } from '../../_components/severity-picker';
import { matchingText } from './prepare-routes';
import {
  type RouteErrors,
  type RouteFields,
  routeFieldsOf,
  routeOf,
  unfinished,
} from './route-form';
import { RouteHoursFields } from './route-hours-fields';
import { RouteSteps } from './route-steps';
import { RouteTester } from './route-tester';
import { RouteTimes } from './route-times';

interface RouteDialogProps {
  /** Omit to create a route. */
  readonly route?: RouteRow;
  readonly channels: readonly ChannelRow[];
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Edits a route's matchers, channels and escalation. */
export function RouteDialog({ route, channels, onDone, onClose }: RouteDialogProps) {
  const trpc = useTRPC();
  const [fields, setFields] = useState(() => routeFieldsOf(route, shownNowMs()));
  const [isTried, setIsTried] = useState(false);
  const save = useMutation(trpc.routes.save.mutationOptions({ onSuccess: onDone }));
  const { edit, errors } = routeOf(fields, route);
  const shown = isTried ? errors : { steps: {} };
  const change = (wanted: Partial<RouteFields>) => setFields({ ...fields, ...wanted });

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    setIsTried(true);
    if (edit === undefined) focusError(event.currentTarget);
    else save.mutate(edit);
  }

  return (
    <Dialog
      title={route === undefined ? 'New route' : route.name}
      onClose={onClose}
      className="sm:max-w-2xl"
    >
      <DialogForm
        onSubmit={submit}
        noValidate
        does="Save"
        saving={save}
        onCancel={onClose}
        footer={<RouteEffect route={unfinished(fields, route)} />}
      >
        <TextField
          label="Name"
          name="route-name"
          autoComplete="off"
          value={fields.name}
          error={shown.name}
          onChange={({ target }) => change({ name: target.value })}
        />
        <RouteAbout fields={fields} errors={shown} onChange={change} />
        <RouteSteps
          steps={fields.steps}
          channels={channels}
          errors={shown.steps}
          onChange={(steps) => change({ steps })}
        />
        <CheckField
          label="Continue matching later routes"
          checked={fields.goesOn}
          onChange={(goesOn) => change({ goesOn })}
          hint="Otherwise, matching stops at this route."
        />
        <RouteTimes fields={fields} errors={shown} onChange={change} />
        <section aria-label="Test route" className="rounded-md border border-line bg-canvas p-3">
          <RouteTester route={unfinished(fields, route)} />
        </section>
        <CopyAs path="routes.save" input={edit} />
      </DialogForm>
    </Dialog>
  );
}

/** What saving would do: the problems that reach the route, and any warnings. */
function RouteEffect({ route }: { readonly route: RouteEdit | undefined }) {
  const { data } = useQuery(
    useTRPC().routes.check.queryOptions(route ?? skipToken, {
      placeholderData: keepPreviousData,
      retry: false,
      trpc: { abortOnUnmount: true },
    }),
  );
  const shown = route && data;
  return (
    <div role="status" className="flex w-full flex-col gap-1 text-small text-ink-3 empty:hidden">
      <WarningList warnings={shown?.warnings ?? []} />
      {shown?.warnings.length === 0 && (
        <p className="first-letter:uppercase">{matchingText(shown.matching, shown.isActive)}</p>
      )}
    </div>
  );
}

interface RouteAboutProps {
  readonly fields: RouteFields;
  readonly errors: RouteErrors;
  readonly onChange: (change: Partial<RouteFields>) => void;
}

/** A route's matchers and active hours. */
function RouteAbout({ fields, errors, onChange }: RouteAboutProps) {
  return (
    <>
      <MatcherFields groupLabel="Node groups" fields={fields} errors={errors} onChange={onChange} />
      <SeverityPicker
        value={fields.severities}
        onChange={(severities) => onChange({ severities })}
      />
      <RouteHoursFields
        hours={fields.hours}
        error={errors.hours}
        onChange={(hours) => onChange({ hours })}
      />
    </>
  );
}
