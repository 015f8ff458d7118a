package dev.stator.client.support.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Real child processes that stand in for a cluster's servers, and only sleep. */
public final class IdleProcesses implements AutoCloseable {
  private final OrphanGuard guard = new OrphanGuard();
  private final List<ServerProcess> all = new ArrayList<>();
  private final Path folder;

  public IdleProcesses(Path folder) {
    this.folder = folder;
  }

  public ServerProcess start(ServerRole role, int number, @Nullable String zone) {
    String id = role.member(number);
    var process =
        new ServerProcess(
            role,
            id,
            zone,
            "127.0.0.1",
            new Ports(
                role == ServerRole.ROUTER ? 0 : 101 + all.size(), 1 + all.size(), 201 + all.size()),
            folder.resolve(id),
            folder.resolve(id + ".log"),
            List.of("sleep", "120"),
            guard);
    process.start();
    all.add(process);
    return process;
  }

  public List<ServerProcess> all() {
    return List.copyOf(all);
  }

  @Override
  public void close() {
    all.forEach(ServerProcess::kill);
    guard.close();
  }
}
