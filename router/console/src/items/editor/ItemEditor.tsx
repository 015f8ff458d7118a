import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { navigate } from '../../app/router';
import { CopyAsCli } from '../../cli/CopyAsCli';
import type { TableDescription } from '../../tables/types';
import { Alert, Button, Card, CodeEditor, ErrorMessage, LinkButton } from '../../ui';
import { type Item, TYPE_NAMES } from '../attributeValue';
import { FormatSwitch } from '../ItemJson';
import { type ApiRequest, saveRequest } from '../itemRequests';
import { primaryKey } from '../keySchema';
import { ConflictCard, MergeResult } from './ConflictCard';
import { type Draft, readDraft } from './draft';
import type { EditorTarget } from './editorTarget';
import { useItemEditor } from './useItemEditor';

interface ItemEditorProps {
  table: TableDescription;
  action: EditorTarget['action'];
  initial: Item;
  backHref: string;
}

const TITLES = { create: 'Create item', duplicate: 'Duplicate item', edit: 'Edit item' };

/** Edits one item as plain or DynamoDB JSON. */
export function ItemEditor({ table, action, initial, backHref }: ItemEditorProps): JSX.Element {
  const editor = useItemEditor(table, initial, action !== 'edit', () => navigate(backHref));
  const { draft, base, conflict } = editor;
  const copied = useMemo(() => requestOf(table, base, draft), [table, base, draft]);
  const keys = primaryKey(table).map(({ name, type }) => `${name} (${TYPE_NAMES[type]})`);
  return (
    <>
      <Card
        title={TITLES[action]}
        description={`Key: ${keys.join(', ')}.${action === 'duplicate' ? ' Give the copy another key.' : ''}`}
        actions={<FormatSwitch value={draft.format} onChange={editor.setFormat} />}
      >
        <CodeEditor
          label="Item JSON"
          language="json"
          rows={conflict ? 6 : 14}
          value={draft.text}
          onChange={editor.setText}
          onSubmit={editor.save}
        />
        {draft.format === 'plain' && (
          <p class="muted small">
            Write sets and binary values as <code>{'{"$stringSet": ["a"]}'}</code>,{' '}
            <code>{'{"$numberSet": [1]}'}</code>, <code>{'{"$binary": "aGk="}'}</code> and{' '}
            <code>{'{"$binarySet": ["aGk="]}'}</code>.
          </p>
        )}
        <ErrorMessage error={editor.error} />
        {editor.mergeConflicts && <MergeResult conflicts={editor.mergeConflicts} />}
        {conflict && (
          <Alert tone="danger" title="Not saved">
            The item was {conflict.current ? 'changed' : 'deleted'} after you opened it. Your text is kept.
            Choose below how to continue.
          </Alert>
        )}
        <div class="row">
          <CopyAsCli
            service="dynamodb"
            operation={copied?.operation ?? 'PutItem'}
            request={copied?.request}
          />
          {base && <span class="muted small">The command does not check for concurrent changes.</span>}
          <span class="spacer" />
          <LinkButton href={backHref}>Cancel</LinkButton>
          <Button variant="primary" busy={editor.pending} onClick={editor.save}>
            {base ? 'Save item' : 'Create item'}
          </Button>
        </div>
      </Card>
      {conflict && (
        <ConflictCard
          conflict={conflict}
          format={draft.format}
          onMerge={editor.mergeChanges}
          onOverwrite={editor.overwrite}
        />
      )}
    </>
  );
}

function requestOf(table: TableDescription, base: Item | undefined, draft: Draft): ApiRequest | undefined {
  try {
    return saveRequest(table, base, readDraft(draft, primaryKey(table)));
  } catch {
    return undefined;
  }
}
