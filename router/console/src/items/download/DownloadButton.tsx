import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useAction } from '../../api/useAction';
import { DialogButton } from '../../tables/change/DialogButton';
import { Alert, Button, Dialog, ErrorMessage, Progress, RadioGroup, toast } from '../../ui';
import { formatBytes, plural } from '../../ui/format';
import type { Item } from '../attributeValue';
import { DOWNLOAD_BYTES_MAX, type FileFormat, FileFullError, ItemFile } from './ItemFile';
import { type Download, type PageReader, useDownload } from './useDownload';

/** A result that can be downloaded. */
export interface DownloadSource {
  /** Starts the file's name. */
  name: string;
  /** The attributes whose CSV columns come first. */
  keyNames: readonly string[];
  /** The items on the page that is shown, and its number. */
  items: Item[];
  page: number;
  /** Reads the result again from its start. Undefined if the shown page is the whole result. */
  readAll: PageReader | undefined;
}

const FORMATS = [
  {
    value: 'dynamodb',
    label: 'DynamoDB JSON lines',
    hint: 'Every value has its type, so "stator import" restores the same items.',
  },
  {
    value: 'csv',
    label: 'CSV',
    hint: 'For spreadsheets. An apostrophe precedes what they would change: formulas, text such as 007, and numbers with more than 15 digits. Imports to the same items.',
  },
  {
    value: 'plain',
    label: 'Plain JSON lines',
    hint: 'For other programs. It does not keep all types: an import turns sets and binary values into maps.',
  },
] as const;

/** Saves the shown page or all pages of a result as a file. It is disabled without a source. */
export function DownloadButton({ source }: { source: DownloadSource | undefined }): JSX.Element {
  return (
    <DialogButton small icon="download" label="Download" disabled={!source}>
      {(close) => source && <DownloadDialog source={source} onClose={close} />}
    </DialogButton>
  );
}

function DownloadDialog({ source, onClose }: { source: DownloadSource; onClose: () => void }): JSX.Element {
  const { name, items, page, readAll } = source;
  const [format, setFormat] = useState<FileFormat>('dynamodb');
  const [scope, setScope] = useState<'page' | 'all'>('page');
  const finish = async (file: ItemFile, suffix: string) => {
    const fileName = `${name}${suffix}.${file.format === 'csv' ? 'csv' : 'jsonl'}`;
    save(await file.toBlob(), fileName);
    toast(`Downloaded ${plural(file.items, 'item')} as ${fileName}.`);
    onClose();
  };
  const [download, start] = useDownload((file) =>
    finish(file, readAll && scope === 'page' ? `-page-${page}` : ''),
  );
  const savePartial = useAction((file: ItemFile) => finish(file, '-incomplete'));

  if (download) {
    const { file, running, error } = download;
    const footer = running ? (
      <Button onClick={download.stop}>Stop</Button>
    ) : (
      <>
        <Button disabled={file.items === 0} busy={savePartial.pending} onClick={() => savePartial.run(file)}>
          Save the incomplete file
        </Button>
        {!(error instanceof FileFullError) && (
          <Button variant="primary" onClick={download.resume}>
            Continue
          </Button>
        )}
      </>
    );
    return (
      <Dialog title="Download items" footer={footer} error={savePartial.error} onClose={onClose}>
        <DownloadState download={download} />
      </Dialog>
    );
  }
  const shownPage: PageReader = () => Promise.resolve({ items, next: undefined });
  const scopes = [
    { value: 'page', label: `Only page ${page}`, hint: `The ${plural(items.length, 'item')} on this page.` },
    {
      value: 'all',
      label: 'All pages',
      hint: `Reads the result again from its start, up to ${formatBytes(DOWNLOAD_BYTES_MAX)}. This consumes read capacity.`,
    },
  ] as const;
  return (
    <Dialog
      title="Download items"
      submitLabel="Download"
      onSubmit={() =>
        start(new ItemFile(format, source.keyNames), readAll && scope === 'all' ? readAll : shownPage)
      }
      onClose={onClose}
    >
      {readAll ? (
        <RadioGroup<'page' | 'all'> label="Items" value={scope} options={scopes} onChange={setScope} />
      ) : (
        <p>The file will have the whole result: {plural(items.length, 'item')}.</p>
      )}
      <RadioGroup<FileFormat> label="Format" value={format} options={FORMATS} onChange={setFormat} />
    </Dialog>
  );
}

function DownloadState({ download: { file, running, error } }: { download: Download }): JSX.Element {
  const amount = `${plural(file.items, 'item')} (${formatBytes(file.bytes)})`;
  return running ? (
    <>
      <Progress label="Download" />
      <p>Read {amount} so far.</p>
    </>
  ) : (
    <>
      <Alert tone="warning" title="The download is incomplete">
        It stopped after {amount}. Nothing has been saved yet.
      </Alert>
      <ErrorMessage error={error} />
    </>
  );
}

function save(content: Blob, fileName: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = fileName;
  link.click();
  // The browser reads the URL after this function has returned.
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
