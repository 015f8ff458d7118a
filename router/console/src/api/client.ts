import { selectedRegion } from '../app/router';
import { reachable, sessionExpired, tabUser } from './connection';

/** A failed console call. `status` is 0 when the router sent no response. */
export class ApiError extends Error {
  constructor(
    /** The error's name without its namespace, such as `ResourceNotFoundException`. */
    readonly type: string,
    message: string,
    readonly status: number,
    /** The whole error response, for members such as `CancellationReasons`. */
    readonly body: Readonly<Record<string, unknown>> = {},
  ) {
    super(message);
  }
}

/** The type of an {@link ApiError} for a request that got no response from the router. */
export const UNREACHABLE = 'RouterUnreachable';

/** Longer than any deadline of the router, so only a router that stopped responding exceeds it. */
const TIMEOUT_MILLIS = 90_000;

/** The `session` endpoint needs no other server, so a running router responds to it quickly. */
const SESSION_TIMEOUT_MILLIS = 10_000;

/** When a request takes this long, a `session` request finds out whether the router still responds. */
const SLOW_MILLIS = 5000;

let probing = false;

const SESSION_ENDPOINTS = ['session', 'sign-in', 'sign-out'];

/** Whether `error` is an {@link ApiError}, and of the given type if there is one. */
export function isApiError(error: unknown, type?: string): error is ApiError {
  return error instanceof ApiError && (type === undefined || error.type === type);
}

/** The text to show for anything that was thrown. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Calls a console endpoint in the selected region. Rejects with an {@link ApiError} unless aborted or not sent. */
export async function call<T>(name: string, body: object = {}, signal?: AbortSignal): Promise<T> {
  const { status, text } = await post(name, JSON.stringify(body, requireUnicode), signal);
  // As in DynamoDB, TagResource and UntagResource succeed with an empty body.
  const json = parseObject(text || '{}');
  // A proxy in front of a stopped router responds with a gateway error of its own.
  if (status >= 502 && typeof json?.__type !== 'string') throw unreachable();
  reachable.set(true);
  if (status === 200 && json) return json as T;
  if (status === 401 && !SESSION_ENDPOINTS.includes(name)) sessionExpired.set(true);
  throw failure(status, json ?? {});
}

/** Runs a DynamoDB operation as the console's user. */
export function dynamodb<T>(operation: string, body: object = {}, signal?: AbortSignal): Promise<T> {
  return call(`aws/dynamodb/${operation}`, body, signal);
}

/** Runs a DynamoDB Streams operation as the console's user. */
export function streams<T>(operation: string, body: object = {}, signal?: AbortSignal): Promise<T> {
  return call(`aws/streams/${operation}`, body, signal);
}

/** Runs an Application Auto Scaling operation as the console's user. */
export function autoscaling<T>(operation: string, body: object = {}, signal?: AbortSignal): Promise<T> {
  return call(`aws/autoscaling/${operation}`, body, signal);
}

/** Half of a surrogate pair has no UTF-8 form, so the router would store a question mark. */
function requireUnicode(name: string, value: unknown): unknown {
  const half = [name, value].flatMap(
    (text) => (typeof text === 'string' && /\p{Surrogate}/u.exec(text)) || [],
  )[0];
  if (half === undefined) return value;
  throw new Error(
    `The text contains ${JSON.stringify(half)}, which is half of a surrogate pair and cannot be stored. Remove it, or add the other half.`,
  );
}

async function post(name: string, body: string, signal?: AbortSignal) {
  // The session does not depend on the region, so a wrong region in a link cannot prevent signing in.
  const region = SESSION_ENDPOINTS.includes(name) ? undefined : selectedRegion();
  const user = SESSION_ENDPOINTS.includes(name) ? undefined : tabUser.get();
  const timeout = AbortSignal.timeout(name === 'session' ? SESSION_TIMEOUT_MILLIS : TIMEOUT_MILLIS);
  const slow = name === 'session' ? undefined : setTimeout(() => void probeRouter(), SLOW_MILLIS);
  try {
    const response = await fetch(`console/api/${name}`, {
      method: 'POST',
      headers: {
        'Content-Type': 'application/json',
        'X-Stator-Console': '1',
        ...(region && { 'X-Stator-Region': region }),
        ...(user && { 'X-Stator-User': user }),
      },
      body,
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    return { status: response.status, text: await response.text() };
  } catch (error) {
    throw signal?.aborted ? error : unreachable();
  } finally {
    clearTimeout(slow);
  }
}

async function probeRouter(): Promise<void> {
  if (probing) return;
  probing = true;
  // The call records its outcome in `reachable`.
  await call('session').catch(() => undefined);
  probing = false;
}

function unreachable(): ApiError {
  reachable.set(false);
  return new ApiError(
    UNREACHABLE,
    'The router did not respond. If this request was a change, it may or may not have been applied.',
    0,
  );
}

function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    const json: unknown = JSON.parse(text);
    return typeof json === 'object' && json !== null ? (json as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

function failure(status: number, body: Record<string, unknown>): ApiError {
  const type = typeof body.__type === 'string' ? body.__type.replace(/^.*#/, '') : 'UnexpectedResponse';
  const message = body.message ?? body.Message;
  const fallback = `The request failed with ${type} (HTTP status ${status}).`;
  return new ApiError(type, typeof message === 'string' && message ? message : fallback, status, body);
}
