package dev.stator.client.experiment.tables;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.table.TableSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of {@code stator local --init} for an experiment or a workload. That needs the
 * router's request validation, so the deploy module provides the implementation as a service.
 */
public interface InitReader {
  /**
   * @param parameters as for {@code --init-parameters}
   */
  record Source(Path path, String region, Map<String, String> parameters) {}

  /** Creates the tables that do not exist, and writes their items. */
  interface Creator {
    /**
     * @param mayThrottle whether the cluster can enforce capacity limits
     * @param created receives the description of each new table, before its items are written
     */
    void create(Routers routers, boolean mayThrottle, Consumer<JsonNode> created)
        throws IOException, InterruptedException;
  }

  /** Tables and items that have been checked. */
  record InitialTables(Map<String, TableSchema> schemas, Creator creator) {
    public static final InitialTables NONE = new InitialTables(Map.of(), (_, _, _) -> {});
  }

  /**
   * Checks every definition and item.
   *
   * @throws CommandFailure with the file and line of each mistake
   */
  InitialTables read(Source source, Consumer<String> notes) throws InterruptedException;

  /** Reads the files, if there are any. */
  static InitialTables of(@Nullable Source source, Consumer<String> notes)
      throws InterruptedException {
    return source == null
        ? InitialTables.NONE
        : ServiceLoader.load(InitReader.class).findFirst().orElseThrow().read(source, notes);
  }
}
