'use client';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { CheckField } from '@/app/_components/ui/check-field';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { TextField } from '@/app/_components/ui/text-field';
import { useChosenNode } from '@/app/_lib/use-chosen-node';
import type { RouteRow, RouteWeek } from '@/common/alerting/route-view';
import { nodeSetText, otherRoutes, scopeText } from './prepare-week';
import type { Week } from './use-week';

interface WeekScopeProps {
  readonly week: Week;
  readonly answer: RouteWeek | undefined;
  readonly routes: readonly RouteRow[];
}

const CLEARED = { node: '', group: '', check: '', item: '', down: false };
const LINK = 'touch-target text-accent hover:underline';

/** Selects the alert whose recipients are shown, and names those that are routed differently. */
export function WeekScope({ week: { params, change }, answer, routes }: WeekScopeProps) {
  const node = useChosenNode([], params.node);
  const isNarrowed = params.down || params.node + params.group + params.check + params.item !== '';
  const others = [
    ...(answer?.nodeSets.slice(1) ?? []).map((set) => ({
      label: nodeSetText(set),
      scope: { node: set.nodeId },
    })),
    ...otherRoutes(routes, answer),
  ];
  return (
    <div>
      <Disclosure summary="Alert" note={scopeText(params, answer)}>
        <div className="grid items-start gap-3 pt-2 pb-3 sm:grid-cols-2 lg:grid-cols-4">
          <NodePicker
            node={node}
            placeholder="any node"
            onPick={({ id }) => change({ node: id, group: '' })}
          />
          <div className="flex flex-col gap-1.5">
            <span className="font-medium">Group</span>
            <GroupSetField
              label="Group"
              placeholder="any group"
              value={params.group}
              onChange={(group) => change({ group, node: '' })}
            />
          </div>
          <NameField
            key={`check ${params.check}`}
            label="Check or monitor"
            placeholder="linux.memory, monitors.shop"
            value={params.check}
            onChange={(check) => change({ check, down: false })}
          />
          <NameField
            key={`item ${params.item}`}
            label="Item"
            placeholder="/data"
            value={params.item}
            onChange={(item) => change({ item, down: false })}
          />
          <CheckField
            label="The node itself is down"
            checked={params.down}
            onChange={(down) => change({ down, check: '', item: '' })}
          />
        </div>
      </Disclosure>
      <div className="flex flex-wrap items-center gap-x-3 gap-y-1 text-small empty:hidden">
        {others.length > 0 && <span className="text-ink-3">Routed differently:</span>}
        {others.map(({ label, scope }) => (
          <button
            key={label + JSON.stringify(scope)}
            type="button"
            className={LINK}
            onClick={() => change(scope)}
          >
            {label}
          </button>
        ))}
        {isNarrowed && (
          <button type="button" className={LINK} onClick={() => change(CLEARED)}>
            Show any alert
          </button>
        )}
      </div>
    </div>
  );
}

interface NameFieldProps {
  readonly label: string;
  readonly placeholder: string;
  readonly value: string;
  /** Called on Enter and on leaving the field, so that a partly typed name causes no error. */
  readonly onChange: (value: string) => void;
}

function NameField({ label, placeholder, value, onChange }: NameFieldProps) {
  const commit = ({ value: typed }: HTMLInputElement) =>
    typed.trim() !== value && onChange(typed.trim());
  return (
    <TextField
      label={label}
      name={label}
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
      placeholder={placeholder}
      defaultValue={value}
      onBlurCapture={({ currentTarget }) => commit(currentTarget)}
      onKeyDown={({ key, currentTarget }) => key === 'Enter' && commit(currentTarget)}
    />
  );
}
