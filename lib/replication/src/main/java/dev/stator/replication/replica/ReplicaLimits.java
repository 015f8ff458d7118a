package dev.stator.replication.replica;

/** Limits on a replica's commands, entries and proposal queue. */
public final class ReplicaLimits {
  /** One command. */
  public static final int COMMAND_BYTES_MAX = 1 << 20;

  /** One entry, unless a single command is bigger. */
  public static final int ENTRY_BYTES_MAX = 256 << 10;

  public static final int ENTRY_COMMANDS_MAX = 512;

  /** Entries handed to the log and not yet applied. */
  public static final int ENTRIES_IN_FLIGHT_MAX = 2;

  /** The longest linger after an entry with many commands. */
  public static final long LINGER_NANOS_MAX = 2_000_000;

  /** The same while the machine is short of CPU. */
  public static final long BUSY_LINGER_NANOS_MAX = 10_000_000;

  /** How long a busy machine waits for each client of the last entry to send again. */
  public static final long BUSY_LINGER_NANOS_PER_COMMAND = 500_000;

  /** The longest time that one group's round delays other groups; see {@link SharedLinger}. */
  public static final long TURN_NANOS_MAX = 20_000_000;

  /** The longest that a group waits for the rounds of others. */
  public static final long TURN_WAIT_NANOS_MAX = 100_000_000;

  /** The shortest interval between entries that carry only background commands. */
  public static final long BACKGROUND_INTERVAL_NANOS = 10_000_000;

  /** The longest wait of a small batch under congestion. */
  public static final long CONGESTION_NANOS_MAX = 20_000_000;

  /**
   * A batch of this many commands costs about as much as its Raft round. Fewer make a small batch.
   */
  public static final int EFFICIENT_BATCH_COMMANDS = 16;

  /** A batch of this many bytes is not small, however few commands it has. */
  public static final int EFFICIENT_BATCH_BYTES = 16 << 10;

  /** An entry with at most this many bytes of commands never waits for memory. */
  public static final int SMALL_ENTRY_BYTES_MAX = 16 << 10;

  /** How often commands that wait for memory check for it. */
  public static final long MEMORY_RETRY_NANOS = 10_000_000;

  /** This and the next limit the queue of internal commands; see {@link CommandQueue}. */
  public static final int QUEUED_COMMANDS_MAX = 8192;

  public static final int QUEUED_BYTES_MAX = 16 << 20;

  /** The largest frame: one command with its headers. The state's stamp is at most 4 KB. */
  public static final int FRAME_BYTES_MAX = COMMAND_BYTES_MAX + (8 << 10);

  private ReplicaLimits() {}
}
