package dev.stator.client;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import java.util.List;

/** Resolves a command's table argument in the cluster map. */
public final class TableArgument {
  public static final String HELP = "Table name, or ACCOUNT/REGION/NAME if the name is ambiguous.";

  private TableArgument() {}

  /**
   * @throws CommandFailure unless exactly one table matches
   */
  public static TableRecord find(ClusterImage image, String table) {
    var found = image.tables().values().stream().filter(each -> names(table, each)).toList();
    requireOneName(table, found);
    return found.getFirst();
  }

  /**
   * @throws CommandFailure unless there are tables, all with the same account, region and name
   */
  public static void requireOneName(String table, List<TableRecord> found) {
    var keys = found.stream().map(TableArgument::key).distinct().toList();
    if (keys.isEmpty()) {
      throw new CommandFailure(
          "There is no table " + table + ".",
          NamespaceVariable.account() == null
              ? "Run 'aws dynamodb list-tables' for the names."
              : "Check the name and STATOR_NAMESPACE. A namespace has no tables before its first request.");
    }
    if (keys.size() > 1) {
      throw new CommandFailure(
          "Several tables have the name " + table + ".",
          "Use one of: " + String.join(", ", keys) + ".");
    }
  }

  /** Whether the argument refers to the table. */
  public static boolean names(String argument, TableRecord table) {
    return names(argument, TableDescriptor.of(table));
  }

  /** Whether the argument refers to the table, which may have been deleted. */
  public static boolean names(String argument, TableDescriptor table) {
    if (!table.name().equals(argument)) {
      return ClusterImage.tableKey(table.account(), table.region(), table.name()).equals(argument);
    }
    String account = NamespaceVariable.account();
    return account == null || account.equals(table.account());
  }

  private static String key(TableRecord table) {
    return ClusterImage.tableKey(table.account(), table.region(), table.name());
  }
}
