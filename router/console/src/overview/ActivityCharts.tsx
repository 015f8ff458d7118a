import type { JSX } from 'preact';
import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import { ChartGrid } from '../history/ChartGrid';
import { HISTORY_POLL_MILLIS, PeriodPicker, usePeriodSeconds } from '../history/period';
import type { ClusterSeries } from '../history/series';
import { clusterCharts } from '../history/trafficCharts';
import { QueryView } from '../ui';

/** Cluster-wide charts for the period in the query parameter `minutes`. */
export function ActivityCharts(): JSX.Element {
  const seconds = usePeriodSeconds();
  const history = useQuery(
    (signal) => call<ClusterSeries>('history/series', { seconds }, signal),
    [seconds],
    {
      pollMillis: HISTORY_POLL_MILLIS,
      keepPrevious: true,
    },
  );
  return (
    <>
      <div class="row">
        <h2>Activity</h2>
        <span class="spacer muted small">
          {history.data && `All routers, in steps of ${history.data.stepSeconds} s`}
        </span>
        <PeriodPicker />
      </div>
      <QueryView query={history}>
        {(data) => <ChartGrid charts={clusterCharts(data)} data={data} />}
      </QueryView>
    </>
  );
}
