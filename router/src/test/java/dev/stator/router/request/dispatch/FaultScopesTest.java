package dev.stator.router.request.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.fault.LabMode;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultScopesTest {
  @ParameterizedTest
  @ValueSource(strings = {"'Count':1", "'AccessKeyId':'a'"})
  void areNotStoredWhileAnEarlierReleaseCouldIgnoreThem(String scope) {
    var router = new TestRouter();
    router.cluster.clusterVersion(3);
    router.properties = router.properties.with(LabMode.KEY, "true");
    var headers =
        Map.of(
            "authorization",
            TestRouter.AUTHORIZATION,
            "x-amz-date",
            "20260101T000000Z",
            "x-amz-target",
            "Stator.PutFault");
    String reply = router.call("PutFault", "{'Kind':'throttle'," + scope + "}", headers);
    assertTrue(reply.contains("needs cluster version 4"), reply);
    assertEquals(List.of(), router.lastPropertyWrite);
  }
}
