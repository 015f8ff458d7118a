import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useAction } from '../api/useAction';
import { Button, Card, ErrorMessage, Form, NumberField, Select } from '../ui';
import { IO_FAULTS, ioTargets } from './ioFaults';
import type { IoFaultKind, LabStatus } from './types';

/** Starts, lists and ends the faults of disks and links. */
export function IoFaultsCard({ status, reload }: { status: LabStatus; reload: () => void }): JSX.Element {
  const change = useAction(async (path: 'lab/start-io-fault' | 'lab/end-io-fault', request: object) => {
    await call(path, request);
    reload();
  });
  return (
    <Card
      title="Disks and links"
      description="The servers keep running. A majority of the replicas must stay usable for requests to succeed."
    >
      <div class="stack">
        <IoFaultForm
          status={status}
          busy={change.pending}
          onStart={(fault) => change.run('lab/start-io-fault', fault)}
        />
        {change.error && <ErrorMessage error={change.error} />}
        {status.ioFaults.map(({ id, text }) => (
          <div key={id} class="row">
            <Button
              small
              variant="primary"
              aria-label={`End ${text}`}
              onClick={() => change.run('lab/end-io-fault', { id })}
            >
              End
            </Button>
            <span>{text}</span>
          </div>
        ))}
      </div>
    </Card>
  );
}

function IoFaultForm(props: {
  status: LabStatus;
  busy: boolean;
  onStart: (fault: object) => void;
}): JSX.Element {
  const [kind, setKind] = useState<IoFaultKind>('stall-disk');
  const [chosenTarget, setTarget] = useState('n1');
  const [chosenPeer, setPeer] = useState('');
  const [delayMillis, setDelay] = useState<number | undefined>(200);
  const { effect, link, slow } = IO_FAULTS[kind];
  const targets = ioTargets(props.status, kind);
  const selected = targets.find(({ value }) => value === chosenTarget) ?? targets[0];
  const peers = props.status.topology.processes
    .filter(({ id }) => link && id !== selected?.value)
    .map(({ id, name }) => ({ value: id, label: name }));
  const peer = peers.find(({ value }) => value === chosenPeer)?.value;
  const submit = () =>
    props.onStart({ kind, ...selected?.target, ...(peer && { peer }), ...(slow && { delayMillis }) });
  return (
    <Form onSubmit={submit}>
      <div class="lab-form lab-fault-form">
        <Select
          label="Problem"
          value={kind}
          options={(Object.keys(IO_FAULTS) as IoFaultKind[]).map((value) => ({
            value,
            label: IO_FAULTS[value].label,
          }))}
          onChange={setKind}
        />
        <Select label="Server or zone" value={selected?.value ?? ''} options={targets} onChange={setTarget} />
        {link && (
          <Select
            label="Other end"
            value={peer ?? ''}
            options={[{ value: '', label: 'All other servers' }, ...peers]}
            onChange={setPeer}
          />
        )}
        {slow && (
          <NumberField
            label="Added time (ms)"
            required
            min={1}
            max={60_000}
            value={delayMillis}
            onChange={setDelay}
          />
        )}
        <Button type="submit" busy={props.busy}>
          Simulate
        </Button>
      </div>
      <p class="muted small">{effect}</p>
    </Form>
  );
}
