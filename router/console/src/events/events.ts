import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import type { Query } from '../api/useQuery';

/** The categories of events, with their labels. */
export const CATEGORY_NAMES = {
  HEALTH: 'Health',
  NODES: 'Nodes',
  CONTROL_PLANE: 'Control plane',
  PARTITIONS: 'Partitions',
  TABLES: 'Tables',
  BACKUPS: 'Backups',
  SETTINGS: 'Settings',
  UPGRADES: 'Upgrades',
} as const;

/** An entry of the timeline. It refers only to nodes, partitions and tables that still exist. */
export interface ClusterEvent {
  millis: number;
  category: keyof typeof CATEGORY_NAMES;
  level: 'INFO' | 'WARNING' | 'ERROR';
  text: string;
  nodes: string[];
  partition: number | null;
  table: string | null;
}

/** The reply of `history/events`: one page, newest first. */
export interface EventList {
  matching: number;
  page: number;
  events: ClusterEvent[];
}

/** The body of `history/events`, without its page. */
export interface EventFilter {
  table?: string;
  node?: string;
  category?: string;
  search?: string;
  problems?: boolean;
}

const POLL_MILLIS = 3000;

/** Polls one page of events. `page` can be any number from a URL. */
export function useEvents(filter: EventFilter, page: number, pageSize: number): Query<EventList> {
  const request = { ...filter, page: Math.min(Math.max(1, Math.floor(page) || 1), 1e9), pageSize };
  return useQuery((signal) => call<EventList>('history/events', request, signal), [JSON.stringify(request)], {
    pollMillis: POLL_MILLIS,
    keepPrevious: true,
  });
}
