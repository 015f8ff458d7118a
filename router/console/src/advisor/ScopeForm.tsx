import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { setSearchParams } from '../app/router';
import { Button, Card, Form, NumberField, TextField } from '../ui';
import { formatDateTime } from '../ui/format';
import { millisOf, positive, type ScopeParams } from './scope';

/** Sets the query parameters `from`, `to` and `scale`. */
export function ScopeForm({ params }: { params: ScopeParams }): JSX.Element {
  const [from, setFrom] = useState(fieldValue(params.from));
  const [to, setTo] = useState(fieldValue(params.to));
  const [scale, setScale] = useState(positive(params.scale));
  const apply = () =>
    setSearchParams({ from: param(from, params.from), to: param(to, params.to), scale: scale?.toString() });
  return (
    <Card>
      <Form onSubmit={apply}>
        <div class="row end">
          <TextField label="From" type="datetime-local" value={from} onChange={setFrom} />
          <TextField label="To" type="datetime-local" value={to} onChange={setTo} />
          <NumberField
            label="Scale"
            value={scale}
            onChange={setScale}
            min={0.001}
            max={1_000_000}
            step="any"
          />
          <Button type="submit">Apply</Button>
          <Button
            disabled={Object.values(params).every((value) => value === '')}
            onClick={() => setSearchParams({ from: undefined, to: undefined, scale: undefined })}
          >
            Reset
          </Button>
        </div>
        <p class="muted small">
          Empty times select the latest load of the last hour. The scale multiplies rates and costs, and
          defaults to the cluster setting <code>capacity.scale</code>.
        </p>
      </Form>
    </Card>
  );
}

function fieldValue(text: string): string {
  const millis = millisOf(text);
  return millis === undefined ? '' : formatDateTime(millis).replace(' ', 'T');
}

/** An unchanged field keeps its milliseconds. */
function param(localTime: string, current: string): string | undefined {
  if (localTime === '') return undefined;
  return localTime === fieldValue(current) ? current : String(new Date(localTime).getTime());
}
