package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryCoverageTest {
  @Test
  void everyMethodAndCommandIsTestedWithALostReplyAndALateDeliveryOrNeedsNoSuchTest()
      throws Exception {
    var classified = new TreeSet<>(InternalCalls.READ_ONLY);
    classified.addAll(InternalCalls.NEVER_RETRIED);
    classified.addAll(InternalCalls.NEVER_SENT);
    Stream.of(LostControlRepliesTest.class, LostStorageRepliesTest.class)
        .flatMap(tests -> Stream.of(tests.getDeclaredMethods()))
        .filter(test -> test.isAnnotationPresent(Test.class))
        .forEach(
            test -> classified.addAll(List.of(test.getAnnotation(LosesReplies.class).value())));
    var all = InternalCalls.all();
    assertEquals(
        List.of(),
        all.stream().filter(name -> !classified.contains(name)).toList(),
        "Add a test with @LosesReplies for each of these, or list it in InternalCalls");
    classified.removeAll(all);
    assertEquals(Set.of(), classified, "These do not exist");
  }
}
