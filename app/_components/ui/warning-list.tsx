import { StatusIcon } from './status';

export function WarningList({ warnings }: { readonly warnings: readonly string[] }) {
  return warnings.map((warning) => (
    <p key={warning} className="flex items-start gap-2 text-warning [overflow-wrap:anywhere]">
      <StatusIcon kind="warning" className="mt-0.5" />
      {warning}
    </p>
  ));
}
