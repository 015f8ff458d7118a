import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useAction } from '../api/useAction';
import type { Session } from '../app/session';
import { Alert, Button, Card, Dialog, ErrorMessage, Form, Page, TextField } from '../ui';
import { Brand } from './Brand';

type OnSignedIn = (session: Session) => void;

/** The frame of the pages that are shown without a session. */
export function EntryPage({ title, children }: { title: string; children: ComponentChildren }): JSX.Element {
  const main = useRef<HTMLElement>(null);
  useLayoutEffect(() => main.current?.querySelector('input')?.focus(), []);
  return (
    <main ref={main} class="entry-page">
      <Brand />
      <Card>
        <Page title={title}>{children}</Page>
      </Card>
    </main>
  );
}

/** Asks for an access key, or shows the reason why the router refuses all sign-ins. */
export function SignInPage(props: { session: Session; onSignedIn: OnSignedIn }): JSX.Element {
  const { signInRefusal, signOutWarning } = props.session;
  return (
    <EntryPage title="Sign in">
      {signOutWarning && <Alert tone="warning">{signOutWarning}</Alert>}
      {signInRefusal ? (
        <Alert tone="warning" title="Sign-in is not available">
          {signInRefusal}
        </Alert>
      ) : (
        <SignInForm onSignedIn={props.onSignedIn}>
          Enter an access key of this cluster. The console acts with its permissions.
        </SignInForm>
      )}
    </EntryPage>
  );
}

/** Asks for an access key in front of the hidden page, whose unsaved changes survive. Closing it signs out. */
export function SignInAgainDialog(props: {
  onSignedIn: OnSignedIn;
  signOut: () => Promise<void>;
}): JSX.Element {
  const close = useAction(props.signOut);
  return (
    <Dialog title="Your session has expired" error={close.error} onClose={close.run}>
      <SignInForm onSignedIn={props.onSignedIn}>Sign in again to continue on this page.</SignInForm>
    </Dialog>
  );
}

function SignInForm({ onSignedIn, children }: { onSignedIn: OnSignedIn; children: string }): JSX.Element {
  const [accessKeyId, setAccessKeyId] = useState('');
  const [secret, setSecret] = useState('');
  const [token, setToken] = useState('');
  const signIn = useAction(async () => {
    const credentials = {
      accessKeyId: accessKeyId.trim(),
      secretAccessKey: secret.trim(),
      sessionToken: token.trim() || undefined,
    };
    onSignedIn(await call<Session>('sign-in', credentials));
  });
  return (
    <Form onSubmit={signIn.run}>
      <p class="muted">{children}</p>
      <TextField
        label="Access key ID"
        value={accessKeyId}
        onChange={setAccessKeyId}
        autoComplete="username"
        required
        mono
      />
      <TextField
        label="Secret access key"
        type="password"
        value={secret}
        onChange={setSecret}
        autoComplete="current-password"
        required
        mono
      />
      <TextField
        label="Session token"
        type="password"
        hint="Only for temporary credentials."
        value={token}
        onChange={setToken}
        mono
      />
      <ErrorMessage error={signIn.error?.message} />
      <Button type="submit" variant="primary" busy={signIn.pending}>
        Sign in
      </Button>
    </Form>
  );
}
