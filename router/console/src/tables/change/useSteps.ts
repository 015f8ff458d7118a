import { useState } from 'preact/hooks';
import { call, errorMessage } from '../../api/client';
import { useAction } from '../../api/useAction';
import { useIsMounted } from '../../app/useIsMounted';
import { toast } from '../../ui';
import { runSteps } from './step';
import type { Step, StepFailure, StepPlan } from './step';

/** The state of a change that the user submits. */
export interface Steps {
  /** Sends the steps, unless the form has an invalid field. */
  run: (steps: Step[] | StepPlan) => void;
  /** Continues a partial change at the step that failed. */
  resume: () => void;
  pending: boolean;
  /** The error of the plan or of the first step. */
  error?: unknown;
  /** Set if a step failed after others took effect. */
  partial?: StepFailure;
}

/** Moves the focus to the first invalid field of the open dialog or the page. Returns whether there is one. */
export function focusInvalidField(): boolean {
  const scope = document.querySelector('dialog[open]') ?? document;
  const field = scope.querySelector<HTMLElement>('[aria-invalid=true]');
  field?.focus();
  return field !== null;
}

/**
 * Sends the requests of a form. If the user leaves meanwhile, the requests continue and a toast reports
 * the outcome.
 *
 * @param success the toast after the last step
 * @param onFailed runs after a request has failed, and before its error is shown
 */
export function useSteps(
  success: string,
  onDone: () => void,
  onFailed?: (error: unknown) => Promise<void>,
): Steps {
  const [failure, setFailure] = useState<StepFailure>();
  const isMounted = useIsMounted();

  const action = useAction(async (plan: Step[] | StepPlan, done: Step[]) => {
    const steps = Array.isArray(plan) ? plan : await plan();
    const stop = await runSteps(steps, (step) => call(`aws/${step.service}/${step.operation}`, step.request));
    if (!stop) {
      toast(steps.length > 0 ? success : 'Nothing was changed.');
      if (isMounted()) onDone();
    } else if (isMounted()) {
      await onFailed?.(stop.error);
      setFailure({ ...stop, done: [...done, ...stop.done] });
    } else {
      const finished = [...done, ...stop.done].map((step) => `Done: ${step.label}. `).join('');
      toast(`${finished}Failed: ${stop.failed.label}. ${errorMessage(stop.error)}`, 'danger');
    }
  });

  const partial = failure?.done.length ? failure : undefined;
  return {
    run: (steps) => {
      if (focusInvalidField()) return;
      setFailure(undefined);
      action.run(steps, []);
    },
    resume: () => {
      if (partial) action.run([partial.failed, ...partial.skipped], partial.done);
    },
    pending: action.pending,
    error: partial ? undefined : (action.error ?? failure?.error),
    partial,
  };
}
