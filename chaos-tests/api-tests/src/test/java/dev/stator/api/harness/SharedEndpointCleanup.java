package dev.stator.api.harness;

import java.io.IOException;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Stops the shared server before a long test that does not use it, because an idle server uses more
 * CPU meanwhile than another start. JUnit registers it for all classes.
 */
public final class SharedEndpointCleanup implements BeforeEachCallback {
  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    boolean isLong = context.getTags().contains("slow") || context.getTags().contains("soak");
    boolean usesServer =
        AnnotationSupport.findAnnotation(
                context.getRequiredTestClass(),
                Conformance.class,
                context.getEnclosingTestClasses())
            .isPresent();
    if (isLong && !usesServer) {
      StatorExtension.stop(context);
    }
  }
}
