import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import { useLeaveGuard } from '../app/useLeaveGuard';
import { printJson } from '../items/json/json';
import { ChangeDialog } from '../tables/change/ChangeDialog';
import type { Step } from '../tables/change/step';
import { Alert, CodeEditor, confirm, ErrorMessage } from '../ui';

const CHECK_DELAY_MILLIS = 300;

interface PolicyDialogProps {
  title: string;
  initial: string;
  /** Whether the document is a role's trust policy. */
  trust?: boolean;
  success: string;
  steps: (document: string) => Step[];
  submitLabel?: string;
  onFailed?: (error: unknown) => Promise<void>;
  onClose: () => void;
  /** Replaces `onClose` after success. */
  onDone?: () => void;
  /** The fields above the editor. */
  children?: ComponentChildren;
}

/** Returns the text that a new policy starts with. */
export function policyTemplate(account: string, region: string): string {
  const table = `arn:aws:dynamodb:${region}:${account}:table/TABLE`;
  const Action = ['DescribeTable', 'GetItem', 'Query'].map((name) => `dynamodb:${name}`);
  return printJson({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Allow', Action, Resource: [table, `${table}/index/*`] }],
  });
}

/** Returns the text that a new role's trust policy starts with. */
export function trustTemplate(account: string): string {
  const Principal = { AWS: `arn:aws:iam::${account}:user/USER` };
  return printJson({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Allow', Action: 'sts:AssumeRole', Principal }],
  });
}

/** Edits a policy. The router's own parser checks the text as the user types. */
export function PolicyDialog({ initial, trust, steps, children, ...dialog }: PolicyDialogProps): JSX.Element {
  const [text, setText] = useState(initial);
  const [checked, setChecked] = useState(initial);
  useEffect(() => {
    const timer = setTimeout(() => setChecked(text), CHECK_DELAY_MILLIS);
    return () => clearTimeout(timer);
  }, [text]);
  const check = useQuery(
    async (signal) => ({
      text: checked,
      ...(await call<{ problem: string | null }>('policies/check', { document: checked, trust }, signal)),
    }),
    [checked],
    { keepPrevious: true },
  );
  const dirty = text !== initial;
  useLeaveGuard(dirty);
  const close = async () => {
    const question = {
      title: 'Discard unsaved changes?',
      message: 'The policy has not been saved.',
      confirmLabel: 'Discard changes',
      danger: true,
    };
    if (!dirty || (await confirm(question))) dialog.onClose();
  };
  const problem = check.data?.problem;
  return (
    <ChangeDialog
      {...dialog}
      wide
      submitDisabled={check.data?.text === text ? Boolean(problem) : !check.error}
      steps={() => steps(text)}
      onDone={dialog.onDone ?? dialog.onClose}
      onClose={() => void close()}
    >
      {children}
      <CodeEditor
        label={trust ? 'Trust policy' : 'Policy'}
        language="json"
        rows={12}
        value={text}
        onChange={setText}
      />
      {check.error ? (
        <ErrorMessage error={check.error} onRetry={check.reload} />
      ) : (
        <Alert tone={problem ? 'warning' : 'neutral'}>
          {problem ?? (check.data ? 'The syntax is valid.' : 'Checking…')}
        </Alert>
      )}
    </ChangeDialog>
  );
}
