// The schedule form, and its request.

/** The outcome of a last run, as the router's `ScheduleRuns` defines it. */
export type RunState =
  'FAILED' | 'MISSING' | 'INCOMPLETE' | 'OVERDUE' | 'RUNNING' | 'SUCCEEDED' | 'NOT_STARTED';

/** A backup schedule, as the router's `ScheduleView` defines it. A retention of 0 means no limit. */
export interface Schedule {
  name: string;
  revision: string;
  cluster: boolean;
  tables: string[];
  periodMillis: number;
  keepCount: number;
  keepMillis: number;
  nextRunMillis: number;
  lastRunMillis: number;
  state: RunState;
  fits: boolean;
}

/** The units of a duration in milliseconds, the largest first. */
export const UNITS = { days: 86_400_000, hours: 3_600_000, minutes: 60_000, seconds: 1000 };

/** A length of time as the user enters it. */
export interface Duration {
  amount: number | undefined;
  unit: keyof typeof UNITS;
}

export interface ScheduleDraft {
  name: string;
  scope: 'cluster' | 'all' | 'chosen';
  tables: string[];
  /** The value of the table picker, or empty. */
  selectedTable: string;
  timing: 'daily' | 'every';
  /** HH:MM in UTC. */
  daily: string;
  every: Duration;
  keepCount: number | undefined;
  keepFor: Duration;
}

export const NEW_SCHEDULE: ScheduleDraft = {
  name: '',
  scope: 'cluster',
  tables: [],
  selectedTable: '',
  timing: 'daily',
  daily: '03:00',
  every: { amount: 6, unit: 'hours' },
  keepCount: undefined,
  keepFor: { amount: 30, unit: 'days' },
};

/** Returns the time of day in UTC, or undefined if the schedule does not run once a day. */
export function dailyTime({ periodMillis, nextRunMillis }: Schedule): string | undefined {
  return periodMillis === UNITS.days ? new Date(nextRunMillis).toISOString().slice(11, 16) : undefined;
}

/** Returns the form for an existing schedule. */
export function scheduleDraftOf(schedule: Schedule): ScheduleDraft {
  const daily = dailyTime(schedule);
  return {
    name: schedule.name,
    scope: schedule.cluster ? 'cluster' : schedule.tables.length > 0 ? 'chosen' : 'all',
    tables: schedule.tables,
    selectedTable: '',
    timing: daily ? 'daily' : 'every',
    daily: daily ?? NEW_SCHEDULE.daily,
    every: durationOf(schedule.periodMillis),
    keepCount: schedule.keepCount || undefined,
    keepFor: durationOf(schedule.keepMillis),
  };
}

/** Returns the request. It omits an unchanged timing, so that the schedule keeps its run times. */
export function scheduleRequest(draft: ScheduleDraft, before?: Schedule): object {
  const timing = timingOf(draft);
  const unchanged = before && JSON.stringify(timing) === JSON.stringify(timingOf(scheduleDraftOf(before)));
  return {
    name: draft.name,
    revision: before?.revision,
    cluster: draft.scope === 'cluster',
    tables: draft.scope === 'chosen' ? chosenTables(draft) : [],
    keepCount: draft.keepCount,
    keepMillis: millisOf(draft.keepFor),
    ...(!unchanged && timing),
  };
}

/** Returns the chosen tables, including one that is selected but has not been added to the list. */
export function chosenTables({ tables, selectedTable }: ScheduleDraft): string[] {
  const selected = selectedTable.trim();
  return selected === '' ? tables : [...new Set([...tables, selected])];
}

function timingOf(draft: ScheduleDraft): object {
  return draft.timing === 'daily'
    ? { daily: draft.daily.trim().padStart(5, '0') }
    : { everyMillis: millisOf(draft.every) };
}

function durationOf(millis: number): Duration {
  const units = Object.keys(UNITS) as Duration['unit'][];
  const unit = units.find((each) => millis % UNITS[each] === 0) ?? 'seconds';
  return { amount: millis / UNITS[unit] || undefined, unit };
}

function millisOf({ amount, unit }: Duration): number | undefined {
  return amount === undefined ? undefined : Math.round(amount * UNITS[unit]);
}
