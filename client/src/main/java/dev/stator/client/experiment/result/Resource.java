package dev.stator.client.experiment.result;

/**
 * A table or one of its indexes.
 *
 * @param table empty if it is not known
 * @param index empty for the table itself
 */
public record Resource(String table, String index) {
  static final Resource UNKNOWN = new Resource("", "");

  /** Reads an ARN, or a table's name. */
  static Resource parse(String arn) {
    int table = arn.indexOf(":table/");
    var parts = arn.substring(table < 0 ? 0 : table + ":table/".length()).split("/index/", 2);
    return new Resource(parts[0], parts.length > 1 ? parts[1] : "");
  }

  public boolean isIndex() {
    return !index.isEmpty();
  }

  /** Returns a phrase such as "index ByStatus of table Shop". */
  public String text() {
    return table.isEmpty()
        ? "an unknown table"
        : (isIndex() ? "index " + index + " of " : "") + "table " + table;
  }
}
