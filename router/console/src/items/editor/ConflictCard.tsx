import type { JSX } from 'preact';
import { Alert, Button, Card } from '../../ui';
import { ChangeTable, DifferenceTable } from '../ChangeTable';
import type { Difference } from '../compare';
import { ItemJson } from '../ItemJson';
import type { ItemFormat } from '../json/itemText';
import type { Conflict } from './useItemEditor';

interface ConflictCardProps {
  conflict: Conflict;
  format: ItemFormat;
  onMerge: () => void;
  onOverwrite: () => void;
}

/** Shows what another writer did to the item that is being edited, and the ways to continue. */
export function ConflictCard({ conflict, format, onMerge, onOverwrite }: ConflictCardProps): JSX.Element {
  const { base, current } = conflict;
  if (!current) {
    return (
      <Card title="Concurrent change" actions={<Button onClick={onOverwrite}>Create it again</Button>}>
        <p>The item no longer exists. You can create it again from your text.</p>
      </Card>
    );
  }
  const actions = (
    <>
      <Button onClick={onOverwrite}>Overwrite with my text</Button>
      <Button variant="primary" onClick={onMerge}>
        Merge into my text
      </Button>
    </>
  );
  return (
    <Card title="Concurrent change" description="What another writer changed" actions={actions}>
      <ChangeTable before={base} after={current} headers={['When you opened it', 'Now']} />
      <ItemJson label="Current item" item={current} format={format} />
    </Card>
  );
}

/** Says whether a merge kept all changes, and otherwise shows those that saving would overwrite. */
export function MergeResult({ conflicts }: { conflicts: Difference[] }): JSX.Element {
  if (conflicts.length === 0) {
    return <Alert title="Changes merged">The text now has both sets of changes. Review it, then save.</Alert>;
  }
  return (
    <>
      <Alert tone="warning" title="Some changes conflict">
        You both changed these values. The text has yours, so saving overwrites theirs. All other changes are
        merged.
      </Alert>
      <DifferenceTable label="Conflicts" rows={conflicts} headers={['Their value', 'Your value']} />
    </>
  );
}
