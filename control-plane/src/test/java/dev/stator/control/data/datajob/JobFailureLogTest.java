package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.model.datajob.DataJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobFailureLogTest {
  @ParameterizedTest
  @CsvSource({
    "BULK_PUT, S3NoSuchKey, archive-input, INFO",
    "IMPORT, S3NoSuchBucket, archive-input, INFO",
    "EXPORT, S3AccessDenied, archive-input, INFO",
    "EXPORT, S3NoSuchKey, archive-input, SEVERE",
    "IMPORT, S3NoSuchBucket, archive, SEVERE",
    "EXPORT, S3AccessDenied, archive, SEVERE",
    "BACKUP, S3NoSuchBucket, archive-input, SEVERE",
    "BULK_PUT, InternalServerError, archive-input, SEVERE"
  })
  void onlyAFailureThatNeedsAnOperatorIsAnError(
      DataJob.Kind kind, String code, String bucket, String level) {
    var levels = new ArrayList<Level>();
    var logger = Logger.getLogger(JobFailureLog.class.getName());
    var thread = Thread.currentThread();
    logger.setLevel(Level.INFO);
    logger.setFilter(
        event -> !thread.equals(Thread.currentThread()) || levels.add(event.getLevel()));
    try {
      JobFailureLog.write(
          DataJob.start(kind, "a", "r", "Orders", 0, Map.of()),
          new DataJob.Failure(code, "Cannot read s3://" + bucket + "/key"),
          new ObjectStoreConfig(
              "s3://archive",
              "http://127.0.0.1:1",
              "us-east-1",
              ObjectStoreConfig.NONE.credentials(),
              "",
              true,
              List.of("*")));
    } finally {
      logger.setFilter(null);
      logger.setLevel(null);
    }

    assertEquals(List.of(Level.parse(level)), levels);
  }
}
