package dev.stator.storage.capture;

import dev.stator.archive.capture.MergeChanges;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.archive.task.TaskType;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import java.io.IOException;

/** Runs {@link MergeChanges}, which needs only the object store. */
public final class MergeChangesHandler
    implements DataTaskHandler<MergeChanges, MergeChanges.Merged> {
  @Override
  public TaskType<MergeChanges, MergeChanges.Merged> type() {
    return MergeChanges.TASK;
  }

  /** Merging must keep up with the writes. */
  @Override
  public BackgroundPacer.Work startWork(MergeChanges request, BackgroundPacer pacer) {
    return pacer.startUrgent();
  }

  @Override
  public MergeChanges.Merged run(MergeChanges request, TaskContext context)
      throws IOException, InterruptedException {
    return request.run(
        context.stores().archive(),
        context.keys(),
        new DirectoryStore(context.scratch()),
        context.work()::pace);
  }
}
