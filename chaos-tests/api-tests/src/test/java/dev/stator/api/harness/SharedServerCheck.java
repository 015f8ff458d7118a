package dev.stator.api.harness;

import dev.stator.testing.TestProcess;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails the class during which a shared server has logged an unexpected exception. JUnit registers
 * it for all classes.
 */
public final class SharedServerCheck implements AfterAllCallback {
  @Override
  public void afterAll(ExtensionContext context) {
    TestProcess.checkOpenProcesses();
  }
}
