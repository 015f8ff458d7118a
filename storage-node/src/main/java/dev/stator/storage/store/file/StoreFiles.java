package dev.stator.storage.store.file;

import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Copies and classifies the files of a store. SST files never change, so they are hard-linked. */
public final class StoreFiles {
  /** RocksDB reports a missing CURRENT file or column family as an invalid argument. */
  private static final Set<Status.Code> DAMAGE_CODES =
      Set.of(Status.Code.Corruption, Status.Code.InvalidArgument, Status.Code.NotSupported);

  private StoreFiles() {}

  /** Copies a file durably, or hard-links it if it is an SST file. */
  public static void share(Path file, Path copy) throws IOException {
    shareLoosely(file, copy);
    if (!hasRows(file)) {
      DurableFile.fsync(copy);
    }
  }

  /** Like {@link #share}, without an fsync. */
  public static void shareLoosely(Path file, Path copy) throws IOException {
    if (hasRows(file)) {
      Files.createLink(copy, file);
    } else {
      Files.copy(file, copy);
    }
  }

  /** Whether a failure was caused by a missing or damaged file, so that a retry cannot succeed. */
  public static boolean isDamage(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamagedFileException
          || (cause instanceof RocksDBException rocks && isDamageStatus(rocks.getStatus()))) {
        return true;
      }
    }
    return false;
  }

  /** Whether RocksDB has reported an error of the operating system, other than a missing file. */
  public static boolean isIoError(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof RocksDBException rocks && rocks.getStatus() != null) {
        return rocks.getStatus().getCode() == Status.Code.IOError
            && !isDamageStatus(rocks.getStatus());
      }
    }
    return false;
  }

  /** The Java API has no code for a missing file. */
  private static boolean isDamageStatus(@Nullable Status status) {
    return status != null
        && (DAMAGE_CODES.contains(status.getCode())
            || SystemError.NO_SUCH_FILE.isIn(status.getState()));
  }

  /** Whether a directory has SST files. Every store has them from its first flush. */
  public static boolean wasFlushed(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.anyMatch(StoreFiles::hasRows);
    }
  }

  /** Whether this is an SST file. */
  public static boolean hasRows(Path file) {
    return file.toString().endsWith(".sst");
  }
}
