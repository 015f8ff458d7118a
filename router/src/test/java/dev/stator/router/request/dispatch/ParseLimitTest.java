package dev.stator.router.request.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.support.timing.RequestTimeline;
import org.junit.jupiter.api.Test;

class ParseLimitTest {
  private static final int SMALL = ParseLimit.SMALL_BODY_BYTES_MAX;
  private static final int LARGE = SMALL + 1;

  @Test
  void onlyALargeBodyIsThrottledWhileAnotherIsParsed() {
    var limit = new ParseLimit(1, 0);
    limit.enter(LARGE, RequestTimeline.NONE);
    limit.enter(SMALL, RequestTimeline.NONE);
    limit.leave(SMALL);

    var error =
        assertThrows(RequestException.class, () -> limit.enter(LARGE, RequestTimeline.NONE));
    assertEquals(ErrorCode.THROTTLING, error.code());

    limit.leave(LARGE);
    limit.enter(LARGE, RequestTimeline.NONE);
  }
}
