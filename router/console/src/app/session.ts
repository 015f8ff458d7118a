import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

/** The user and the deployment, as the `session` endpoint describes them. */
export interface Session {
  /** Whether the router requires sign-in. */
  secure: boolean;
  signedIn: boolean;
  /** The user's ARN, or null on an open cluster. */
  user: string | null;
  account: string;
  /** The selected region. */
  region: string;
  regions: string[];
  version: string;
  /** Whether `stator cluster start --lab` started the router, so that loads and kills are possible. */
  lab: boolean;
  /** Whether the control plane was started with `--lab`, so that API faults are possible. */
  apiFaults: boolean;
  /** Whether the server is `stator local`. */
  local: boolean;
  /** The `stator:` actions that the user is allowed. */
  actions: string[];
  /** Of the API actions that the router's `NavigationActions` lists, those that the user is allowed. */
  apiActions: string[];
  /** Why nobody can sign in to this router, or null. */
  signInRefusal: string | null;
  /** Set by a sign-out that deleted the cookie but could not end the session. */
  signOutWarning: string | null;
}

/** Provided by the application to every page. */
export const SessionContext = createContext<Session | undefined>(undefined);

/** The current session. */
export function useSession(): Session {
  const session = useContext(SessionContext);
  if (!session) throw new Error('useSession() was called outside a page.');
  return session;
}

/**
 * Whether the user is allowed one of the actions, at least for some table. Without a list, it is true.
 * The answer only hides links and buttons: the router authorizes every call.
 */
export function mayUse(session: Session, anyOf?: readonly string[]): boolean {
  return anyOf?.some((each) => session.actions.includes(each) || session.apiActions.includes(each)) ?? true;
}

/** {@link mayUse} for the current session. */
export function useMayUse(...anyOf: string[]): boolean {
  return mayUse(useSession(), anyOf);
}
