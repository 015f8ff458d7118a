package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
    "BULK_PUT, S3NoSuchKey, INFO",
    "IMPORT, S3NoSuchBucket, INFO",
    "EXPORT, S3AccessDenied, INFO",
    "EXPORT, S3NoSuchKey, SEVERE",
    "BACKUP, S3NoSuchBucket, SEVERE",
    "BULK_PUT, InternalServerError, SEVERE"
  })
  void onlyAFailureThatNeedsAnOperatorIsAnError(DataJob.Kind kind, String code, String level) {
    var levels = new ArrayList<Level>();
    var logger = Logger.getLogger(JobFailureLog.class.getName());
    var thread = Thread.currentThread();
    logger.setLevel(Level.INFO);
    logger.setFilter(
        event -> !thread.equals(Thread.currentThread()) || levels.add(event.getLevel()));
    try {
      JobFailureLog.write(
          DataJob.start(kind, "a", "r", "Orders", 0, Map.of()), new DataJob.Failure(code, "test"));
    } finally {
      logger.setFilter(null);
      logger.setLevel(null);
    }

    assertEquals(List.of(Level.parse(level)), levels);
  }
}
