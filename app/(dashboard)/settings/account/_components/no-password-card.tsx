import { Card } from '@/app/_components/ui/card';

/** Of whoever only ever came by the organisation's sign-in. */
export function NoPasswordCard() {
  return (
    <Card title="Password">
      <p className="text-ink-2">
        Your account uses single sign-on and has no password. Ask an admin for a link to set one.
        Two-factor authentication requires a password.
      </p>
    </Card>
  );
}
