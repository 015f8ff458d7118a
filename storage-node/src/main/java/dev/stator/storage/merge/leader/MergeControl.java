package dev.stator.storage.merge.leader;

import dev.stator.storage.failpoint.Failpoints;

/** Connects a running merge to its job: cancellation, progress reports and failpoints. */
interface MergeControl extends Failpoints {
  /** Returns the term in which the attempt began. All its commands are proposed in that term. */
  long term();

  boolean cancelled();

  void progress(String what);
}
