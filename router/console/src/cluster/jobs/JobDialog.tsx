import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError, call } from '../../api/client';
import { useAction } from '../../api/useAction';
import { useQuery } from '../../api/useQuery';
import { href } from '../../app/router';
import { Alert, Button, Checkbox, Dialog, Progress } from '../../ui';
import { formatDuration } from '../../ui/format';
import { sentenceCase } from '../text';
import type { Job } from '../types';

const POLL_MILLIS = 500;

interface JobDialogProps {
  title: string;
  /** The name of the endpoint after `cluster/`. */
  action: 'split' | 'move' | 'transfer' | 'drain' | 'undrain';
  /** Undefined while the form is incomplete. */
  request: object | undefined;
  submitLabel: string;
  danger?: boolean;
  onClose: () => void;
  children: ComponentChildren;
}

/** The control plane's request for confirmation. It applies only to the request that caused it. */
interface ZoneRisk {
  requestJson: string;
  message: string;
  accepted: boolean;
}

/** Asks for confirmation, submits a job and then shows its progress. */
export function JobDialog({ action, request, children, ...dialog }: JobDialogProps): JSX.Element {
  const [job, setJob] = useState<Job>();
  const [reported, setReported] = useState<ZoneRisk>();
  const requestJson = JSON.stringify(request);
  const risk = reported?.requestJson === requestJson ? reported : undefined;
  const submit = useAction(async () => {
    try {
      setJob(await call<Job>(`cluster/${action}`, { ...request, acceptZoneRisk: risk?.accepted ?? false }));
    } catch (error) {
      if (!(error instanceof ApiError) || error.type !== 'ZoneRiskException') throw error;
      setReported({ requestJson, message: error.message, accepted: false });
    }
  });
  if (job) return <JobProgress title={dialog.title} submitted={job} onClose={dialog.onClose} />;
  return (
    <Dialog
      {...dialog}
      submitDisabled={request === undefined || risk?.accepted === false}
      busy={submit.pending}
      error={submit.error}
      onSubmit={submit.run}
    >
      {children}
      {risk && (
        <>
          <Alert tone="warning" title="One zone could stop a partition">
            {risk.message}
          </Alert>
          <Checkbox
            label="Continue anyway"
            checked={risk.accepted}
            onChange={(accepted) => setReported({ ...risk, accepted })}
          />
        </>
      )}
    </Dialog>
  );
}

function JobProgress(props: { title: string; submitted: Job; onClose: () => void }): JSX.Element {
  const { id } = props.submitted;
  const query = useQuery((signal) => call<Job>('cluster/job', { job: id }, signal), [id], {
    pollMillis: (latest) => (!latest || latest.state === 'RUNNING' ? POLL_MILLIS : undefined),
  });
  const job = query.data ?? props.submitted;
  const footer = (
    <>
      <a href={href('/cluster/jobs')}>View all jobs</a>
      <span class="spacer" />
      <Button variant="primary" autofocus onClick={props.onClose}>
        Close
      </Button>
    </>
  );
  return (
    <Dialog title={props.title} onClose={props.onClose} error={query.error} footer={footer}>
      <p>
        Job {id}: {job.description}.
      </p>
      <div class="stack" aria-live="polite">
        {job.state === 'RUNNING' && (
          <>
            <Progress label={`Job ${id}`} />
            <p>{sentenceCase(job.progress || 'starting')}</p>
            <p class="muted small">The job continues if you close this dialog.</p>
          </>
        )}
        {job.state === 'DONE' && (
          <Alert tone="success" title="The job is done">
            It took {formatDuration(job.finishedMillis - job.createdMillis)}.
          </Alert>
        )}
        {job.state === 'FAILED' && (
          <Alert tone="danger" title="The job failed">
            {job.failure}
          </Alert>
        )}
      </div>
    </Dialog>
  );
}
