import { Card } from '@/app/_components/ui/card';

/** For accounts that only use single sign-on. */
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
