import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { sessionExpired } from '../api/connection';
import { selectedRegion, useLocation } from '../app/router';
import { SessionContext } from '../app/session';
import { useStore } from '../app/store';
import { ErrorMessage, Loading } from '../ui';
import { Layout } from './Layout';
import { EntryPage, SignInAgainDialog, SignInPage } from './SignIn';
import { useTabSession } from './useTabSession';

/** The console. It shows the sign-in page in place of the linked page, so the URL stays as it is. */
export function App(): JSX.Element {
  const { session: base, error, reload, signedIn, signOut } = useTabSession();
  const expired = useStore(sessionExpired);
  useLocation();
  const region = selectedRegion();
  const session = useMemo(() => base && { ...base, region: region ?? base.region }, [base, region]);

  if (!base || !session) {
    return error ? (
      <EntryPage title="The console is unavailable">
        <ErrorMessage error={error} onRetry={reload} />
      </EntryPage>
    ) : (
      <Loading />
    );
  }
  if (!session.signedIn) return <SignInPage session={session} onSignedIn={signedIn} />;

  return (
    <SessionContext.Provider value={session}>
      <div class={expired ? 'shell-expired' : undefined}>
        <Layout defaultRegion={base.region} signOut={signOut} />
      </div>
      {expired && <SignInAgainDialog onSignedIn={signedIn} signOut={signOut} />}
    </SessionContext.Provider>
  );
}
