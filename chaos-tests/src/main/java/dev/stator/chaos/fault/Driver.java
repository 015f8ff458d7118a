package dev.stator.chaos.fault;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs processes in a network and injects faults. Closing it leaves only the logs. */
public interface Driver extends FaultInjector, AutoCloseable {
  /** Starts a process that is not there yet. It has a folder of its own, see {@link #data}. */
  void start(MemberSpec member) throws IOException;

  /** Whether the process runs, is paused, or is about to be restarted by its supervisor. */
  boolean alive(String member);

  /** The folder of a member, as the member sees it. */
  String data(String member);

  /** Where the workload reaches {@code port} of a member. */
  URI reach(String member, int port);

  /** Runs the program with {@code arguments} in the client's place and waits for its end. */
  Shell.Finished run(List<String> arguments) throws IOException;

  /** The address under which members reach this process, or null when they cannot. */
  @Nullable String home();

  /** What the processes have printed until now, a file each. */
  Path logs() throws IOException;

  /** Describes each exit that no fault explains. */
  List<String> unexplainedExits();

  /** Kills the members, and copies each one's files to a subdirectory of {@code directory}. */
  void saveData(Path directory) throws IOException;

  @Override
  void close();
}
