package dev.stator.testing.cluster;

import dev.stator.admin.AdminClient;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import java.util.List;

/**
 * Connects a test to a control plane in other processes. The clients wait long for the first map,
 * because the test's JVM may need several seconds to load gRPC while those processes start.
 */
public final class TestAdmin {
  private TestAdmin() {}

  public static AdminClient connect(List<String> controlPlane) {
    return connect(controlPlane, Security.NONE);
  }

  public static AdminClient connect(List<String> controlPlane, Security security) {
    return new AdminClient(controlPlane, security, Await.TIMEOUT);
  }
}
