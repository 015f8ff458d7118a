package dev.stator.client.experiment.traffic;

import java.util.List;

/**
 * The operation and tables of a request.
 *
 * @param tables sorted; includes {@link #UNKNOWN} if the request could not be read completely
 */
public record ApiCall(String operation, List<String> tables, Access access) {
  public static final String UNKNOWN = "?";

  /** Whether a request writes items, reads them, or does neither. */
  public enum Access {
    WRITE("writes"),
    READ("reads"),
    OTHER("other requests");

    private final String plural;

    Access(String plural) {
      this.plural = plural;
    }

    public String plural() {
      return plural;
    }
  }

  /** An empty name means any table. */
  public boolean mayUse(String table) {
    return table.isEmpty() || tables.contains(table) || tables.contains(UNKNOWN);
  }
}
