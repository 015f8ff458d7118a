/** The advisor's period and scale, as query parameters and as members of a request. */

/** An empty text selects the default. Times are in milliseconds since 1970. */
export interface ScopeParams {
  from: string;
  to: string;
  scale: string;
}

/** Returns the members of `advisor/report`. A text that is no positive number selects the default. */
export function scopeRequest({ from, to, scale }: ScopeParams): Record<string, number | undefined> {
  return { fromMillis: millisOf(from), toMillis: millisOf(to), scale: positive(scale) };
}

/** Returns the time in a query parameter. */
export function millisOf(param: string): number | undefined {
  return /^\d{1,13}$/.test(param) ? positive(param) : undefined;
}

/** Returns the number in a query parameter. */
export function positive(param: string): number | undefined {
  const value = Number(param);
  return Number.isFinite(value) && value > 0 ? value : undefined;
}
