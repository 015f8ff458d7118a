package dev.stator.replication.ratis.internals;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Every private field of Ratis that Stator reads or replaces. Most replaced fields are final, so
 * JDK 26 and later need {@code --enable-final-field-mutation} (JEP 500).
 */
public enum RatisField {
  DIVISION_EXECUTOR("server.impl.RaftServerImpl", "serverExecutor", Access.REPLACE),
  DIVISION_LIFE_CYCLE("server.impl.RaftServerImpl", "lifeCycle", Access.READ),
  DIVISION_PROPERTIES("server.impl.RaftServerImpl", "divisionProperties", Access.REPLACE),
  FOLLOWER_REQUESTS("server.impl.FollowerState", "outstandingOp", Access.READ),
  COMMIT_EVENT("server.impl.LeaderStateImpl", "updateCommitEvent", Access.READ),
  STARTUP_ENTRY("server.impl.LeaderStateImpl", "startupLogEntry", Access.READ),
  LEADER_LOG("server.impl.LeaderStateImpl", "raftLog", Access.REPLACE),
  UPDATER("server.impl.ServerState", "stateMachineUpdater", Access.READ),
  UPDATER_SIGNAL("server.impl.StateMachineUpdater", "awaitForSignal", Access.REPLACE),
  LOG_EVICTION("server.raftlog.segmented.SegmentedRaftLog", "cacheEviction", Access.READ),
  LOG_WORKER("server.raftlog.segmented.SegmentedRaftLog", "fileLogWorker", Access.READ),
  WORKER_FLUSH_INDEX(
      "server.raftlog.segmented.SegmentedRaftLogWorker", "flushIndex", Access.REPLACE),
  WORKER_COMMIT_SIGNAL(
      "server.raftlog.segmented.SegmentedRaftLogWorker", "submitUpdateCommitEvent", Access.REPLACE),
  WORKER_OUTPUT("server.raftlog.segmented.SegmentedRaftLogWorker", "out", Access.READ),
  OUTPUT_CHANNEL("server.raftlog.segmented.SegmentedRaftLogOutputStream", "out", Access.READ),
  CHANNEL_BUFFER("server.raftlog.segmented.BufferedWriteChannel", "writeBuffer", Access.READ),
  CHANNEL_FORCED("server.raftlog.segmented.BufferedWriteChannel", "forced", Access.REPLACE),
  WORKER_QUEUE("server.raftlog.segmented.SegmentedRaftLogWorker", "queue", Access.READ),
  QUEUE_LOCK("util.DataBlockingQueue", "lock", Access.READ),
  QUEUE_NOT_EMPTY("util.DataBlockingQueue", "notEmpty", Access.REPLACE),
  SEGMENT_LOADER("server.raftlog.segmented.LogSegment", "cacheLoader", Access.REPLACE),
  SEGMENT_RECORDS("server.raftlog.segmented.LogSegment", "records", Access.READ),
  RECORDS_MAP("server.raftlog.segmented.LogSegment$Records", "map", Access.REPLACE),
  STORAGE_META_FILE("server.storage.RaftStorageImpl", "metaFile", Access.READ),
  META_FILE_REFERENCE("server.storage.RaftStorageImpl$MetaFile", "ref", Access.READ);

  private enum Access {
    READ,
    REPLACE
  }

  private final String className;
  private final String fieldName;
  private final Access access;

  @SuppressWarnings("ImmutableEnumChecker") // caches a constant
  private volatile @Nullable Field field;

  RatisField(String className, String fieldName, Access access) {
    this.className = "org.apache.ratis." + className;
    this.fieldName = fieldName;
    this.access = access;
  }

  public @Nullable Object get(Object owner) {
    try {
      return resolve().get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + qualifiedName(), e);
    }
  }

  /**
   * Replaces the value. The write is not volatile. The caller must make it before other threads
   * start, or under their lock, unless they may keep using the old value.
   */
  public void set(Object owner, Object value) {
    if (!isReplaced()) {
      throw new IllegalStateException(qualifiedName() + " is listed as read-only");
    }
    try {
      VarHandle.releaseFence(); // a thread that sees the new value sees it fully constructed
      resolve().set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot replace " + qualifiedName(), e);
    }
  }

  /**
   * Returns a replacement for a field that forwards every call to {@code target}, with {@code
   * argument} in place of each argument of the same class.
   */
  public static <T> T withArgument(Class<T> type, T target, Object argument) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          for (int i = 0; arguments != null && i < arguments.length; i++) {
            if (argument.getClass().isInstance(arguments[i])) {
              arguments[i] = argument;
            }
          }
          try {
            method.setAccessible(true); // a package-private interface may declare it
            return method.invoke(target, arguments);
          } catch (InvocationTargetException failed) {
            throw Objects.requireNonNull(failed.getCause());
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Fails if the field is missing, or if it must be replaced and the JVM forbids that. */
  void check() throws ReflectiveOperationException {
    var resolved = resolve();
    if (isReplaced()) {
      var _ = MethodHandles.lookup().unreflectSetter(resolved);
    }
  }

  boolean isReplaced() {
    return access == Access.REPLACE;
  }

  String qualifiedName() {
    return className + "." + fieldName;
  }

  private Field resolve() throws ReflectiveOperationException {
    var resolved = field;
    if (resolved == null) {
      resolved =
          Class.forName(className, false, RatisField.class.getClassLoader())
              .getDeclaredField(fieldName);
      resolved.setAccessible(true);
      field = resolved;
    }
    return resolved;
  }
}
