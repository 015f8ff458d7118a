/** One API request of a change that takes several. */
export interface Step {
  /** Says what the step does, as a command: "Create the table". */
  label: string;
  service: 'dynamodb' | 'autoscaling' | 'iam';
  operation: string;
  request: object;
}

/** Returns the requests of a form. It can first read the current state, and throw to refuse the change. */
export type StepPlan = () => Step[] | Promise<Step[]>;

/** The result of steps that stopped at a failure. */
export interface StepFailure {
  /** The steps that took effect. */
  done: Step[];
  failed: Step;
  /** The steps after the failed one, which were not sent. */
  skipped: Step[];
  error: unknown;
}

/** Sends the steps in order, and stops at the first failure. Returns undefined if none failed. */
export async function runSteps(
  steps: readonly Step[],
  send: (step: Step) => Promise<unknown>,
): Promise<StepFailure | undefined> {
  for (const [i, step] of steps.entries()) {
    try {
      await send(step);
    } catch (error) {
      return { done: steps.slice(0, i), failed: step, skipped: steps.slice(i + 1), error };
    }
  }
  return undefined;
}

/** Returns an UpdateTable step. */
export function updateTableStep(label: string, tableName: string, change: object): Step {
  return {
    label,
    service: 'dynamodb',
    operation: 'UpdateTable',
    request: { TableName: tableName, ...change },
  };
}
