import { useEffect, useMemo, useState } from 'preact/hooks';
import { call } from '../api/client';
import { sessionExpired, tabUser } from '../api/connection';
import { Poller } from '../api/poller';
import { asError } from '../api/useQuery';
import type { Session } from '../app/session';

const RETRY_MILLIS = 2000;
const CHECK_MILLIS = 5000;

/** The session that this tab shows. */
export interface TabSession {
  /** Undefined until it has been loaded. */
  session: Session | undefined;
  error: Error | undefined;
  reload: () => void;
  signedIn: (session: Session) => void;
  signOut: () => Promise<void>;
}

interface State {
  session?: Session;
  error?: Error;
  /** Set when the browser has signed in as another user than the one whose data this tab has. */
  replaced?: boolean;
}

/**
 * Follows the browser's session, which all tabs share. Tabs of one origin notify each other at once. Polling
 * covers routers on other ports of the same host, which get the same cookie.
 */
export function useTabSession(): TabSession {
  const [{ session, error, replaced }, setState] = useState<State>({});
  const watch = useMemo(() => new SessionWatch(setState), []);
  useEffect(() => watch.start(), [watch]);
  // A reload discards all data of the earlier user. The pages are gone by now, so none can ask to stay.
  useEffect(() => {
    if (replaced) location.reload();
  }, [replaced]);
  // After the render, so that only the pages that remain mounted repeat their failed requests.
  useEffect(() => sessionExpired.set(false), [session]);
  return {
    session,
    error,
    reload: () => watch.check(),
    signedIn: (changed) => watch.announce(changed),
    signOut: async () => watch.announce(await call<Session>('sign-out')),
  };
}

class SessionWatch {
  private shown: Session | undefined;
  private readonly otherTabs = new BroadcastChannel(`stator-session ${location.pathname}`);
  private readonly poller = new Poller<Session>({
    load: (signal) => call('session', {}, signal),
    onData: (latest) => this.onChecked(latest),
    onError: (error) => {
      if (!this.shown) this.setState({ error: asError(error) });
    },
    delayMillis: () => (!this.shown ? RETRY_MILLIS : this.shown.secure ? CHECK_MILLIS : undefined),
    isPaused: () => document.hidden,
  });

  constructor(private readonly setState: (state: State) => void) {}

  /** Returns a function that stops the watch. */
  start(): () => void {
    const resume = () => this.poller.resume();
    document.addEventListener('visibilitychange', resume);
    this.otherTabs.onmessage = ({ data }: MessageEvent<Session>) => this.show(data);
    this.check();
    return () => {
      document.removeEventListener('visibilitychange', resume);
      this.otherTabs.close();
      this.poller.stop();
    };
  }

  check(): void {
    void this.poller.load();
  }

  /** Shows the result of a sign-in or sign-out in every tab. */
  announce(session: Session): void {
    this.otherTabs.postMessage(session);
    this.show(session);
  }

  private onChecked(latest: Session): void {
    if (this.shown?.signedIn && !latest.signedIn) sessionExpired.set(true);
    else if (!this.shown || latest.user !== this.shown.user || (latest.signedIn && sessionExpired.get()))
      this.show(latest);
  }

  private show(session: Session): void {
    this.shown = session;
    if (session.user !== null && tabUser.get() === undefined) tabUser.set(session.user);
    const replaced = session.user !== null && session.user !== tabUser.get();
    this.setState(replaced ? { replaced } : { session });
    // A check in flight may have read the earlier cookie.
    this.poller.stop();
    this.poller.reschedule();
  }
}
