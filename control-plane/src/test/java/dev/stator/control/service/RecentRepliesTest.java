package dev.stator.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RecentRepliesTest {
  private final RecentReplies<StringValue> replies = new RecentReplies<>();

  private String call(String requestId, String reply) throws Exception {
    return replies.once(ByteString.copyFromUtf8(requestId), () -> StringValue.of(reply)).getValue();
  }

  @Test
  void aReplyIsRepeatedUntilNewerOnesNeedItsMemory() throws Exception {
    call("a", "first");
    call("b", "x".repeat(200_000));
    assertEquals("first", call("a", "second"));
    call("c", "x".repeat(200_000));
    assertEquals("third", call("a", "third"));
  }

  @Test
  void failuresAndCallsWithoutAnIdRunAgain() throws Exception {
    assertThrows(
        IOException.class,
        () ->
            replies.once(
                ByteString.copyFromUtf8("a"),
                () -> {
                  throw new IOException();
                }));
    assertEquals("second", call("a", "second"));
    call("", "first");
    assertEquals("second", call("", "second"));
  }
}
