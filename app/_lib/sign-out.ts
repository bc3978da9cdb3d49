'use client';

let leaving = false;

/** Whether a sign-out is already redirecting. */
export function isSigningOut(): boolean {
  return leaving;
}

/** Ends the session and navigates away, discarding client state. */
export async function signOut(): Promise<void> {
  leaving = true;
  try {
    await fetch('/api/auth/sign-out', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    });
    location.assign('/login');
  } catch (error) {
    leaving = false;
    throw error;
  }
}
