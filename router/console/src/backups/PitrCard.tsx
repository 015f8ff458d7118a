import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useQuery } from '../api/useQuery';
import { href } from '../app/router';
import { ChangeDialog } from '../tables/change/ChangeDialog';
import { DialogButton } from '../tables/change/DialogButton';
import { useSeen } from '../tables/change/useSeen';
import { Alert, Card, Checkbox, KeyValues, LinkButton, NumberField, QueryView } from '../ui';
import { formatDateTime, plural } from '../ui/format';
import { describePitr } from './api';
import type { PitrDescription } from './types';

const DAYS_MAX = 35;

/** Shows and changes a table's point-in-time recovery. */
export function PitrCard({ table }: { table: string }): JSX.Element {
  const query = useQuery((signal) => describePitr(table, signal), [table], { pollMillis: 5000 });
  const pitr = query.data;
  const time = (seconds: number | undefined) =>
    seconds === undefined ? 'After the first copy of the table' : formatDateTime(seconds * 1000);
  const actions = pitr && (
    <>
      {pitr.LatestRestorableDateTime !== undefined && (
        <LinkButton small href={href('/restore', { table })}>
          Restore to a point in time
        </LinkButton>
      )}
      <DialogButton small label="Edit" subject="point-in-time recovery" onClosed={query.reload}>
        {(close) => <PitrDialog table={table} days={recoveryDays(pitr)} onClose={close} />}
      </DialogButton>
    </>
  );
  return (
    <Card
      title="Point-in-time recovery"
      description="Keeps the table's history, so that you can restore it as of any second."
      actions={actions}
    >
      <QueryView query={query}>
        {(loaded) => {
          const days = recoveryDays(loaded);
          const on = days !== undefined;
          return (
            <KeyValues
              items={[
                ['Status', on ? 'On' : 'Off'],
                on && ['Recovery period', plural(days, 'day')],
                on && ['Earliest restorable time', time(loaded.EarliestRestorableDateTime)],
                on && ['Latest restorable time', time(loaded.LatestRestorableDateTime)],
              ]}
            />
          );
        }}
      </QueryView>
    </Card>
  );
}

/** Returns undefined if recovery is off. */
function recoveryDays(pitr: PitrDescription): number | undefined {
  return pitr.PointInTimeRecoveryStatus === 'ENABLED' ? (pitr.RecoveryPeriodInDays ?? DAYS_MAX) : undefined;
}

function PitrDialog(props: { table: string; days: number | undefined; onClose: () => void }): JSX.Element {
  const [on, setOn] = useState(props.days !== undefined);
  const [days, setDays] = useState<number | undefined>(props.days ?? DAYS_MAX);
  const seen = useSeen(
    props.days,
    async () => recoveryDays(await describePitr(props.table)),
    (each) => ({ 'The recovery period': each === undefined ? undefined : plural(each, 'day') }),
  );
  const losesHistory = seen.value !== undefined && (!on || (days ?? DAYS_MAX) < seen.value);
  const request = {
    TableName: props.table,
    PointInTimeRecoverySpecification: {
      PointInTimeRecoveryEnabled: on,
      RecoveryPeriodInDays: on ? days : undefined,
    },
  };
  return (
    <ChangeDialog
      title="Edit point-in-time recovery"
      danger={losesHistory}
      success={`Point-in-time recovery is ${on ? 'on' : 'off'}.`}
      steps={async () => {
        await seen.verify();
        return [{ label: 'Save', service: 'dynamodb', operation: 'UpdateContinuousBackups', request }];
      }}
      onClose={props.onClose}
    >
      <Checkbox label="Point-in-time recovery" checked={on} onChange={setOn} />
      {on && (
        <NumberField
          required
          label="Recovery period in days"
          min={1}
          max={DAYS_MAX}
          value={days}
          onChange={setDays}
        />
      )}
      {losesHistory && (
        <Alert tone="warning">
          {on
            ? 'Times before the shorter period can no longer be restored.'
            : "This permanently deletes the table's history."}
        </Alert>
      )}
    </ChangeDialog>
  );
}
