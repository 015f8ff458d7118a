package dev.stator.archive.tablebackup;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first missing or corrupt file of a list. A <i>part</i> is the number of the base that
 * the files belong to, the position of their table in a cluster backup, or 0 in an on-demand
 * backup.
 *
 * @param parallelism how many tasks run at once
 */
public record FileVerifier(Selection selection, Reader reader, int parallelism) {
  /** Chooses the files of a batch that are read. They are read before the next call. */
  public interface Selection {
    Selection ALL = (_, _, files) -> files;

    VerifyFiles select(long part, long batch, VerifyFiles files);
  }

  /** Runs one task, and throws its failure. */
  public interface Reader {
    void read(long part, VerifyFiles task) throws IOException, InterruptedException;
  }

  /**
   * A damaged object.
   *
   * @param changeFile null if the object is a chunk or a page
   * @param problem a sentence that names the object and its defect
   */
  public record Damaged(@Nullable FileRef changeFile, String problem) {}

  /**
   * Returns the error's message if an object is missing or corrupt, and otherwise null. An
   * unreachable store, a refused request and an unavailable key say nothing about the objects.
   */
  public static @Nullable String damageIn(Throwable error) {
    return damageIn(TaskFailures.permanent(error));
  }

  public static @Nullable String damageIn(DataJob.@Nullable Failure failure) {
    return failure != null
            && Set.of(ObjectStoreException.CORRUPT, ObjectStoreException.NO_SUCH_KEY)
                .contains(failure.code())
        ? failure.message()
        : null;
  }

  /** Whether an error says that a key is missing or revoked. */
  public static boolean lacksKey(Throwable error) {
    var failure = TaskFailures.permanent(error);
    return failure != null && failure.code().equals(ObjectStoreException.KEY_UNAVAILABLE);
  }

  /** Returns null if all selected files are intact. Failures other than damage are thrown. */
  public @Nullable Damaged firstDamaged(long part, FileBatches batches)
      throws IOException, InterruptedException {
    return firstDamaged(part, 0, batches);
  }

  /** The same for batches that follow {@code earlierBatches} others of their part. */
  public @Nullable Damaged firstDamaged(long part, long earlierBatches, FileBatches batches)
      throws IOException, InterruptedException {
    Damaged damaged = null;
    for (long batch = 0; batch < batches.count() && damaged == null; batch++) {
      VerifyFiles files;
      try {
        files = batches.next();
      } catch (MissingObjectException | CorruptObjectException e) {
        return new Damaged(null, String.valueOf(e.getMessage()));
      }
      damaged = searchAll(part, selection.select(part, earlierBatches + batch, files).divide());
    }
    return damaged;
  }

  private @Nullable Damaged searchAll(long part, List<VerifyFiles> tasks)
      throws IOException, InterruptedException {
    var found = new ConcurrentSkipListMap<Integer, Damaged>();
    Parallel.run(
        tasks.size(),
        parallelism,
        index -> {
          var damaged = found.headMap(index).isEmpty() ? search(part, tasks.get(index)) : null;
          if (damaged != null) {
            found.put(index, damaged);
          }
        });
    return found.isEmpty() ? null : found.firstEntry().getValue();
  }

  /** Halves a task that fails. A file counts as damaged only if it also fails alone. */
  private @Nullable Damaged search(long part, VerifyFiles task)
      throws IOException, InterruptedException {
    var files = task.files();
    try {
      reader.read(part, task);
      return null;
    } catch (ObjectStoreException | DataJobException e) {
      String problem = damageIn(e);
      if (problem == null) {
        throw e;
      }
      if (files.size() == 1) {
        return new Damaged(task.rowFiles().isEmpty() ? files.getFirst() : null, problem);
      }
    }
    var firstHalf = Set.copyOf(files.subList(0, (files.size() + 1) / 2));
    var damaged = search(part, task.only(firstHalf::contains));
    return damaged != null ? damaged : search(part, task.only(file -> !firstHalf.contains(file)));
  }
}
