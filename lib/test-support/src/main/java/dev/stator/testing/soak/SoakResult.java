package dev.stator.testing.soak;

/** The result of a task in one run. */
enum SoakResult {
  PASSED,
  FAILED,
  /** No test failed, but a test was skipped, a prerequisite was missing or no test ran. */
  SKIPPED,
  /** The time limit ended the task. */
  INTERRUPTED,
  /** The task was not started, because it needs more time than was left. */
  DEFERRED,
  NOT_REACHED
}
