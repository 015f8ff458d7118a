import { Store } from '../app/store';

/** Whether the latest request got a response from the router. */
export const reachable = new Store(true);

/** Set when the router rejects a request because the user is no longer signed in. */
export const sessionExpired = new Store(false);

/** The ARN of the user whose data this tab has. The router refuses its calls if the cookie is another user's. */
export const tabUser = new Store<string | undefined>(undefined);
