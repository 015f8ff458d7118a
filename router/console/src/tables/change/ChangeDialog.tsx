import type { ComponentChildren, JSX } from 'preact';
import { Dialog } from '../../ui';
import { PartialChange } from './PartialChange';
import type { StepPlan } from './step';
import { useSteps } from './useSteps';

interface ChangeDialogProps {
  title: string;
  /** Returns the requests for the form's current values. */
  steps: StepPlan;
  /** The toast after the last request. */
  success: string;
  /** Called after success, and when the user closes the dialog. Some steps may have taken effect by then. */
  onClose: () => void;
  /** Replaces `onClose` after success. */
  onDone?: () => void;
  /** Runs after a request has failed, and before its error is shown. */
  onFailed?: (error: unknown) => Promise<void>;
  submitLabel?: string;
  submitDisabled?: boolean;
  danger?: boolean;
  wide?: boolean;
  children: ComponentChildren;
}

/** A form that sends API requests. If only some succeed, it says which, and offers to send the others. */
export function ChangeDialog({
  steps,
  success,
  onDone,
  onFailed,
  children,
  ...dialog
}: ChangeDialogProps): JSX.Element {
  const change = useSteps(success, onDone ?? dialog.onClose, onFailed);
  const { partial } = change;
  return (
    <Dialog
      {...dialog}
      busy={change.pending}
      error={change.error}
      submitLabel={partial ? 'Retry the remaining steps' : dialog.submitLabel}
      onSubmit={partial ? change.resume : () => change.run(steps)}
    >
      {partial ? <PartialChange failure={partial} /> : children}
    </Dialog>
  );
}
