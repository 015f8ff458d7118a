package dev.stator.client.support.cluster;

/** The role of a server process. */
public enum ServerRole {
  CONTROL_PLANE("control-plane", "c"),
  STORAGE_NODE("storage-node", "n"),
  ROUTER("router", "r"),
  /** The other roles in one process. */
  SERVER("server", "s");

  private final String command;
  private final String prefix;

  ServerRole(String command, String prefix) {
    this.command = command;
    this.prefix = prefix;
  }

  /** Returns the launcher's command for this role. */
  public String command() {
    return command;
  }

  /** Name of the {@code number}th of this role, counted from 1: c1, n2, r1. */
  public String member(int number) {
    return prefix + number;
  }
}
