package dev.stator.storage.datatask;

import dev.stator.archive.task.TaskType;
import dev.stator.runtime.admission.BackgroundPacer;
import java.io.IOException;

/** Runs one type of task. One instance serves all tasks of a node, so it must be thread-safe. */
public interface DataTaskHandler<Q, R> {
  TaskType<Q, R> type();

  /** Chooses how a task yields to requests. Short tasks do not, because writes depend on them. */
  default BackgroundPacer.Work startWork(Q request, BackgroundPacer pacer) {
    return (type().pool() == TaskType.Pool.BULK ? pacer : BackgroundPacer.idle()).start();
  }

  /**
   * Runs on a platform thread, which is interrupted when the control plane gives up on the task. A
   * task can run more than once, also at the same time on two nodes.
   *
   * @throws IOException if another attempt can succeed
   * @throws dev.stator.archive.task.DataJobException to fail the job
   */
  R run(Q request, TaskContext context) throws IOException, InterruptedException;
}
