'use client';
import { useQuery } from '@tanstack/react-query';
import { FlaskConical, Play } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { parseAsString } from 'nuqs/server';
import { useEffect, useState } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { functionAt } from '@/app/_components/expression/caret-context';
import { useExpressionNames } from '@/app/_components/expression/use-expression-names';
import { useFunctions } from '@/app/_components/expression/use-functions';
import { NodePicker } from '@/app/_components/node-picker';
import { Button } from '@/app/_components/ui/button';
import { CheckField } from '@/app/_components/ui/check-field';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { SelectField } from '@/app/_components/ui/select-field';
import { quoted } from '@/app/_lib/call-text';
import { useTRPC } from '@/app/_lib/trpc';
import { useChosenNode } from '@/app/_lib/use-chosen-node';
import type { FunctionDoc } from '@/common/expression/function-table';
import type { NodeRow } from '@/common/fleet/node';
import { ExpressionField } from './expression-field';
import { addToLabHistory, type LabHistoryEntry, loadLabHistory } from './lab-history';
import { LabResponse } from './lab-response';
import { LabSide } from './lab-side';
import { type EvaluationRequest, useEvaluation } from './use-evaluation';

/** URL parameters. */
const labParams = {
  node: parseAsString,
  expression: parseAsString.withDefault(''),
  pack: parseAsString.withDefault(''),
};

const EXPRESSION_LENGTH_MAX = 4_096;

interface LabProps {
  /** A subset of nodes, most recently seen first. */
  readonly nodes: readonly NodeRow[];
  readonly functions: readonly FunctionDoc[];
}

/** Evaluates an expression on a node and explains the result. */
export function Lab({ nodes, functions: ofLanguage }: LabProps) {
  const [params, setParams] = useQueryStates(labParams, { history: 'push', scroll: false });
  const [text, setText] = useState(params.expression);
  const [caret, setCaret] = useState(text.length);
  const [turn, setTurn] = useState(0);
  const [follows, setFollows] = useState(false);
  const node = useChosenNode(nodes, params.node);
  const packs = usePacks(node?.id);
  const functions = useFunctions(ofLanguage, node?.id);
  const { pack } = params;
  const expression = params.expression.slice(0, EXPRESSION_LENGTH_MAX);
  const asked =
    node === undefined || expression.trim() === ''
      ? undefined
      : { nodeId: node.id, expression, pack };
  const evaluation = useEvaluation(asked, turn, follows);
  const names = useExpressionNames(functions, node?.id, pack);
  useEffect(loadLabHistory, []);

  function evaluate({ expression: wanted, pack: of }: LabHistoryEntry): void {
    if (wanted.trim() === '') return;
    setText(wanted);
    setTurn(turn + 1);
    addToLabHistory({ expression: wanted, pack: of });
    void setParams({ expression: wanted, pack: of || null, node: node?.id ?? null });
  }

  if (node === undefined) {
    return (
      <>
        <PageHeader title="Lab" />
        <EmptyState icon={FlaskConical} title="No nodes available">
          Add a node to evaluate expressions on it.
        </EmptyState>
      </>
    );
  }
  return (
    <>
      <PageHeader
        title="Lab"
        note="Evaluate an expression on a node and explain the result. Evaluation is read-only."
      />
      <div className="grid items-start gap-5 xl:grid-cols-[minmax(0,1fr)_23rem]">
        <div className="flex min-w-0 flex-col gap-5">
          <form
            className="flex flex-col gap-4"
            onSubmit={(event) => {
              event.preventDefault();
              evaluate({ expression: text, pack });
            }}
          >
            <div className="grid gap-4 sm:grid-cols-2">
              <NodePicker
                agentsOnly
                node={node}
                onPick={({ id }) => void setParams({ node: id })}
              />
              <SelectField
                label="Pack parameters"
                value={pack}
                onChange={(next) => void setParams({ pack: next || null })}
                options={[
                  { value: '', label: 'no pack' },
                  ...withChosen(packs, pack).map((name) => ({ value: name, label: name })),
                ]}
              />
            </div>
            <ExpressionField
              value={text}
              onChange={setText}
              onCaret={setCaret}
              names={names}
              onSubmit={() => evaluate({ expression: text, pack })}
            />
            <div className="flex flex-wrap items-center gap-4">
              <Button type="submit" variant="primary" icon={Play} disabled={text.trim() === ''}>
                Evaluate
              </Button>
              <CheckField label="Refresh every 3 s" checked={follows} onChange={setFollows} />
            </div>
          </form>
          <LabResponse evaluation={evaluation} nodeName={node.name} />
          <CopyAs path="lab.evaluate" input={asked} onNode={commandOf(asked)} />
        </div>
        <LabSide doc={functionAt(functions, text, caret)} nodeId={node.id} onTry={evaluate} />
      </div>
    </>
  );
}

/** Names of a node's active packs. */
function usePacks(nodeId: string | undefined): readonly string[] {
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.configuration.onNode.queryOptions(
      { nodeId: nodeId ?? '' },
      { enabled: nodeId !== undefined },
    ),
  );
  return data?.packs.map(({ name }) => name) ?? [];
}

function withChosen(packs: readonly string[], chosen: string): readonly string[] {
  return chosen === '' || packs.includes(chosen) ? packs : [chosen, ...packs];
}

/** The equivalent command on the node, where file and network access is also allowed. */
function commandOf(asked: EvaluationRequest | undefined): string | undefined {
  if (asked === undefined) return undefined;
  const pack = asked.pack === '' ? '' : ` --pack ${asked.pack}`;
  return `opsbro evaluator eval --explain${pack} ${quoted(asked.expression)}`;
}
