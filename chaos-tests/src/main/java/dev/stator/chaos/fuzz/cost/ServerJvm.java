package dev.stator.chaos.fuzz.cost;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import dev.stator.chaos.fault.Program;
import dev.stator.client.support.cluster.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** A server process, and the counters of its JVM. */
final class ServerJvm implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private final ChildProcess process;
  private final ProcessHandle handle;
  private final MBeanServerConnection beans;
  private final ThreadMXBean threads;

  private ServerJvm(ChildProcess process) throws IOException {
    this.process = process;
    this.handle = ProcessHandle.of(process.pid()).orElseThrow();
    this.beans = attach(process.pid());
    this.threads = ManagementFactory.getPlatformMXBean(beans, ThreadMXBean.class);
  }

  /** Starts the launcher, which sizes the JVM, and waits until it prints {@code banner}. */
  static ServerJvm start(List<String> arguments, String banner, Path log) throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                "env",
                "AWS_EC2_METADATA_DISABLED=true",
                "AWS_ACCESS_KEY_ID=test",
                "AWS_SECRET_ACCESS_KEY=test",
                "STATOR_JAVA_OPTS=-Djava.rmi.server.hostname=127.0.0.1 "
                    // A full collection then leaves only the objects that are needed.
                    + "-XX:SoftRefLRUPolicyMSPerMB=0 -XX:MarkSweepDeadRatio=0 "
                    + Objects.requireNonNullElse(System.getenv("STATOR_JAVA_OPTS"), ""),
                Program.distribution().resolve("../../bin/stator").normalize().toString()));
    command.addAll(arguments);
    var process = ChildProcess.start(command, log);
    process.awaitReady(() -> read(log).contains(banner), START_TIMEOUT);
    try {
      return new ServerJvm(process);
    } catch (IOException | RuntimeException e) {
      process.close();
      throw e;
    }
  }

  @SuppressWarnings("BanJNDI") // The address is that of a child process.
  private static MBeanServerConnection attach(long pid) throws IOException {
    try {
      var jvm = VirtualMachine.attach(Long.toString(pid));
      var address = new JMXServiceURL(jvm.startLocalManagementAgent());
      jvm.detach();
      return JMXConnectorFactory.connect(address).getMBeanServerConnection();
    } catch (AttachNotSupportedException e) {
      throw new IOException("Cannot read the counters of process " + pid, e);
    }
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String output() {
    return read(process.log());
  }

  boolean isAlive() {
    return process.isAlive();
  }

  long allocatedBytes() {
    return threads.getTotalThreadAllocatedBytes();
  }

  long cpuMillis() {
    return handle.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
  }

  /** Collects all garbage, and returns the size of the rest. */
  long liveBytes() throws IOException {
    ManagementFactory.getPlatformMXBean(beans, MemoryMXBean.class).gc();
    return ManagementFactory.getPlatformMXBeans(beans, MemoryPoolMXBean.class).stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }

  /** Kills the process, because its data is discarded and it may be stuck. */
  @Override
  public void close() {
    handle.destroyForcibly();
    process.close();
  }
}
