import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { isApiError } from '../api/client';
import type { Step } from '../tables/change/step';
import { Alert, CodeBlock } from '../ui';
import { documentText, storedText } from './iam';
import { PolicyDialog } from './PolicyDialog';

interface EditPolicyDialogProps {
  title: string;
  /** The policy as IAM returned it. */
  encoded: string;
  /** Reads the policy again. Returns undefined if it has been deleted. */
  read: () => Promise<string | undefined>;
  trust?: boolean;
  success: string;
  /** Returns the request, to which the dialog adds the document and its condition. */
  step: Step;
  onClose: () => void;
  children?: ComponentChildren;
}

/** Edits a stored policy. If someone else has changed it, the user sees their version before replacing it. */
export function EditPolicyDialog({
  encoded,
  read,
  step,
  children,
  ...dialog
}: EditPolicyDialogProps): JSX.Element {
  const [opened] = useState(encoded);
  const [conflict, setConflict] = useState<{ current: string | undefined }>();
  const ExpectedDocument = storedText(conflict ? (conflict.current ?? '') : opened);
  const onFailed = async (error: unknown) => {
    if (isApiError(error, 'ConcurrentModification') || isApiError(error, 'EntityAlreadyExists')) {
      setConflict({ current: await read() });
    }
  };
  return (
    <PolicyDialog
      {...dialog}
      initial={documentText(opened)}
      submitLabel={conflict && (conflict.current ? 'Replace with my text' : 'Create it again')}
      steps={(PolicyDocument) => [
        { ...step, request: { ...step.request, PolicyDocument, ExpectedDocument } },
      ]}
      onFailed={onFailed}
    >
      {children}
      {conflict && (
        <Alert
          tone="warning"
          title={`Someone else has ${conflict.current ? 'changed' : 'deleted'} the policy`}
        >
          Your text is kept below.
          {conflict.current && ' Add the changes that you want to keep from this version.'}
        </Alert>
      )}
      {conflict?.current && <CodeBlock label="Their version" text={documentText(conflict.current)} />}
    </PolicyDialog>
  );
}
