package dev.stator.archive.store;

import dev.stator.model.datajob.ObjectStoreProperty;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The object stores of one process: the archive, and the buckets of users. It does no I/O and
 * creates no client until a store is used. Thread-safe.
 */
public final class ObjectStores implements AutoCloseable {
  /** The object in the archive that identifies it. */
  static final String MARKER = "store-id";

  private static final int MARKER_BYTES_MAX = 1024;

  /** The suffixes of S3 access point aliases, which can refer to the archive's bucket. */
  private static final Pattern ALIAS = Pattern.compile("(?i).*(-s3alias|--ol-s3|--op-s3|\\.mrap)");

  private final ObjectStoreConfig config;
  private final S3Connection s3;
  private final MountCheck mount;
  private volatile boolean markerSeen;
  private volatile UnaryOperator<ObjectStore> archiveWrapper = UnaryOperator.identity();

  public ObjectStores(ObjectStoreConfig config) {
    this(config, InstantSource.system());
  }

  ObjectStores(ObjectStoreConfig config, InstantSource clock) {
    this.mount = new MountCheck(Path.of(config.location()), clock);
    this.config = config;
    this.s3 = new S3Connection(config);
  }

  public ObjectStoreConfig config() {
    return config;
  }

  public boolean isConfigured() {
    return config.configured();
  }

  /** Returns the store for backups and job state, which users cannot name. */
  public ObjectStore archive() throws ObjectStoreException {
    requireConfigured();
    return archiveWrapper.apply(config.usesS3() ? s3Archive() : new DirectoryStore(tree()));
  }

  private S3Store s3Archive() {
    return new S3Store(s3, config.archiveBucket(), config.archivePrefix(), null);
  }

  /** Applies a wrapper to every later result of {@link #archive}. */
  public void wrapArchive(UnaryOperator<ObjectStore> wrapper) {
    archiveWrapper = wrapper;
  }

  /** Returns a bucket for a user's export or import. */
  public ObjectStore bucket(String name) throws ObjectStoreException {
    return bucket(name, null);
  }

  /**
   * @param owner the account that must own the bucket, or null or empty for any; only S3 checks it
   */
  public ObjectStore bucket(String name, @Nullable String owner) throws ObjectStoreException {
    requireConfigured();
    NameChecks.bucket(name);
    if (config.usesS3() && name.equalsIgnoreCase(config.archiveBucket())) {
      throw new ObjectStoreException(
          ObjectStoreException.ACCESS_DENIED,
          "The bucket %s holds the cluster's backups. Use another bucket for exports, imports and bulk puts."
              .formatted(name));
    }
    if (!allows(name)) {
      throw new ObjectStoreException(
          ObjectStoreException.ACCESS_DENIED,
          "The bucket %s is not allowed. An operator can add it to --object-store-buckets."
              .formatted(name));
    }
    return config.usesS3()
        ? new S3Store(s3, name, "", owner == null || owner.isEmpty() ? null : owner)
        : DirectoryStore.bucket(tree(), name);
  }

  private DirectoryTree tree() {
    return new DirectoryTree(Path.of(config.location()), mount);
  }

  /**
   * Whether the store is a directory that is known to have had an ID. If it then lacks one, it is
   * taken to be unmounted, and every call fails with a transient error.
   */
  public boolean isInitializedDirectory() {
    return mount.isInitialized();
  }

  /** Returns false only for a directory that has not been created yet. */
  public boolean mayHaveObjects() {
    return config.usesS3()
        || isInitializedDirectory()
        || !Files.notExists(Path.of(config.location()));
  }

  /** Tells this process that another one has seen the directory's ID. */
  public void markInitializedDirectory() {
    mount.markInitialized();
  }

  private boolean allows(String bucket) {
    if (config.usesS3() && ALIAS.matcher(bucket).matches()) {
      return config.buckets().contains(bucket);
    }
    return config.buckets().stream()
        .map(pattern ->
            Arrays.stream(pattern.split("\\*", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*")))
        .anyMatch(bucket::matches);
  }

  /**
   * Returns the random ID of the archive, and stores one if it never had one. The control plane's
   * leader sends it with each task.
   */
  public String storeId() throws IOException {
    try {
      return readMarker();
    } catch (MissingObjectException e) {
      archive().putIfAbsent(MARKER, (UUID.randomUUID() + "\n").getBytes(StandardCharsets.UTF_8));
      return readMarker();
    }
  }

  /** Fails unless this process sees the archive that has the leader's {@link #storeId}. */
  public void requireStoreId(String expected) throws IOException {
    String found;
    try {
      found = readMarker();
    } catch (MissingObjectException e) {
      if (!config.usesS3()) {
        mount.failWhileAwaitingFirstMount();
      }
      found = "missing";
    }
    if (!found.equals(expected)) {
      throw new ObjectStoreException(
          ObjectStoreException.NOT_SHARED,
          "The object store is not shared: %s is %s on this server and %s on the control plane's leader. Give every control plane member and storage node the same --object-store. A directory must be on a file system that all of them mount."
              .formatted(archive().describe(MARKER), found, expected));
    }
  }

  /** Fails unless the archive can be read. It writes nothing, so an unused archive passes. */
  public void probe() throws IOException {
    try {
      var _ = readMarker();
    } catch (MissingObjectException e) {
      if (markerSeen) {
        throw new IOException(
            "The object store has lost its contents: %s is missing."
                .formatted(archive().describe(MARKER)),
            e);
      }
    }
  }

  /** Whether this process has read the archive's ID, which an unused archive lacks. */
  public boolean isInUse() {
    return markerSeen;
  }

  /**
   * Tests whether deleted objects can end a listing early. In S3, it writes a few empty objects.
   */
  public boolean hasCompleteListings() throws IOException {
    return !config.usesS3() || s3Archive().listsPastDeletedObjects();
  }

  /** Tests whether a conditional write can replace an object. In S3, it writes an empty object. */
  public boolean enforcesConditionalWrites() throws IOException {
    return !config.usesS3() || s3.probe().test(s3Archive());
  }

  private String readMarker() throws IOException {
    byte[] marker = archive().read(MARKER, MARKER_BYTES_MAX);
    markerSeen = true;
    return new String(marker, StandardCharsets.UTF_8).strip();
  }

  private void requireConfigured() throws ObjectStoreException {
    if (!isConfigured()) {
      throw new ObjectStoreException(
          ObjectStoreException.NOT_CONFIGURED, ObjectStoreProperty.MISSING);
    }
  }

  @Override
  public void close() {
    s3.close();
  }
}
