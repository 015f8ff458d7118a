import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { dynamodb } from '../../api/client';
import { useQuery } from '../../api/useQuery';
import { Card, DataTable, QueryView } from '../../ui';
import type { Column } from '../../ui';
import { ChangeDialog } from '../change/ChangeDialog';
import { DialogButton } from '../change/DialogButton';
import { useSeen } from '../change/useSeen';
import type { Tag } from '../types';
import { rebaseTags, tagSteps } from './tagChange';
import { TagFields } from './TagFields';

const COLUMNS: Column<Tag>[] = [
  { id: 'key', header: 'Key', cell: (tag) => <span class="tables-text">{tag.Key}</span> },
  { id: 'value', header: 'Value', cell: (tag) => <span class="tables-text">{tag.Value}</span> },
];

/** Shows and edits the tags of a table. */
export function TagsCard({ arn }: { arn: string }): JSX.Element {
  const query = useQuery((signal) => listTags(arn, signal), [arn]);
  const edit = (
    <DialogButton small label="Edit tags" disabled={!query.data} busy={query.loading} onClosed={query.reload}>
      {(close) => <TagsDialog arn={arn} tags={query.data ?? []} onClose={close} />}
    </DialogButton>
  );
  return (
    <Card flush title="Tags" actions={edit}>
      <QueryView query={query}>
        {(tags) => <DataTable label="Tags" rows={tags} rowKey={(tag) => tag.Key} columns={COLUMNS} />}
      </QueryView>
    </Card>
  );
}

async function listTags(arn: string, signal?: AbortSignal): Promise<Tag[]> {
  return (await dynamodb<{ Tags: Tag[] }>('ListTagsOfResource', { ResourceArn: arn }, signal)).Tags;
}

function TagsDialog({ arn, tags, onClose }: { arn: string; tags: Tag[]; onClose: () => void }): JSX.Element {
  const seen = useSeen(
    tags,
    () => listTags(arn),
    (all) => Object.fromEntries(all.map(({ Key, Value }) => [`The tag "${Key}"`, `"${Value}"`])),
  );
  const [edit, setEdit] = useState({ base: tags, rows: tags.length > 0 ? tags : [{ Key: '', Value: '' }] });
  const rows = rebaseTags(edit.base, edit.rows, seen.value);
  return (
    <ChangeDialog
      wide
      title="Edit tags"
      success="Saved the tags."
      steps={async () => tagSteps(arn, await seen.verify(), rows)}
      onClose={onClose}
    >
      <TagFields value={rows} onChange={(edited) => setEdit({ base: seen.value, rows: edited })} />
    </ChangeDialog>
  );
}
