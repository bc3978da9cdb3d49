import { AcceptForm } from './_components/accept-form';

export const metadata = { title: 'Your account', referrer: 'no-referrer' };

/** Landing page for one-time invitation and password reset links. */
export default function InvitePage() {
  return <AcceptForm />;
}
