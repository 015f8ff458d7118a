package dev.stator.archive.store;

import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** An object store below a prefix of an S3 bucket. */
final class S3Store implements ObjectStore {
  private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);
  private static final String LISTING_PROBE = "listing-probe/";
  private static final int LISTING_PROBE_DELETIONS = 4;
  private static final int PARALLEL_DELETES = 32;

  private final S3Connection connection;
  private final String bucket;
  private final String base;
  private final @Nullable String owner;

  /**
   * @param base empty, or ends with a slash
   */
  S3Store(S3Connection connection, String bucket, String base, @Nullable String owner) {
    this.connection = connection;
    this.bucket = bucket;
    this.base = base;
    this.owner = owner;
  }

  @Override
  public ObjectUpload create(String name, PutOptions options) throws IOException {
    return new S3Upload(name, object(name), options, /* replace= */ true);
  }

  /** If the service ignores the condition, this detects every writer except a concurrent one. */
  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    return (connection.probe().isEnforcedBy(this) || !exists(name))
        && putWithCondition(name, content);
  }

  boolean putWithCondition(String name, byte[] content) throws IOException {
    try (var upload = new S3Upload(name, object(name), PutOptions.NONE, /* replace= */ false)) {
      upload.stream().write(content);
      upload.commit();
      return true;
    } catch (S3Calls.PreconditionFailedException e) {
      return false;
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    return new S3Download(object(name));
  }

  /** Lists instead of sending HEAD, whose 404 does not tell a missing bucket from a missing key. */
  @Override
  public @Nullable ListedObject stat(String name) throws IOException {
    NameChecks.name(name);
    // SeaweedFS 4.18 can list longer names first in a versioned bucket.
    return list(name, "", PAGE_SIZE).stream()
        .filter(object -> object.name().equals(name))
        .findAny()
        .orElse(null);
  }

  /**
   * Always asks for full pages, which makes the defect of {@link #listsPastDeletedObjects} rare.
   */
  @Override
  public List<ListedObject> list(String prefix, String after, int limit) throws IOException {
    return list(prefix, after, limit, PAGE_SIZE);
  }

  /**
   * Tests for a defect of SeaweedFS 4.18: it counts delete markers towards the size of a page, and
   * then reports the short page as the last one.
   */
  boolean listsPastDeletedObjects() throws IOException {
    for (int i = 0; i < LISTING_PROBE_DELETIONS; i++) {
      put(LISTING_PROBE + i, new byte[0]);
      delete(LISTING_PROBE + i);
    }
    put(LISTING_PROBE + "last", new byte[0]);
    return !list(LISTING_PROBE, "", 1, 1).isEmpty();
  }

  private List<ListedObject> list(String prefix, String after, int limit, int pageSize)
      throws IOException {
    NameChecks.prefix(prefix);
    var objects = new ArrayList<ListedObject>();
    listPages(
        prefix,
        request -> request.startAfter(after.isEmpty() ? null : base + after).maxKeys(pageSize),
        page -> {
          for (var object : page.contents()) {
            // Consoles create empty objects that end with a slash to show folders.
            // SeaweedFS 4.18 repeats the start key in a versioned bucket.
            if (!object.key().endsWith("/")
                && !object.key().equals(base + after)
                && objects.size() < limit) {
              objects.add(
                  new ListedObject(
                      object.key().substring(base.length()),
                      object.size(),
                      object.lastModified().toEpochMilli(),
                      Objects.requireNonNullElse(object.eTag(), "").replace("\"", "")));
            }
          }
          return objects.size() < limit;
        });
    return objects;
  }

  @Override
  public List<String> listDirectories(String prefix) throws IOException {
    NameChecks.directoryPrefix(prefix);
    int start = base.length() + prefix.length();
    var names = new ArrayList<String>();
    listPages(
        prefix,
        request -> request.delimiter("/"),
        page -> {
          for (var common : page.commonPrefixes()) {
            names.add(common.prefix().substring(start, common.prefix().length() - 1));
          }
          return true;
        });
    names.sort(NameChecks.UTF8_ORDER);
    return names;
  }

  /** Passes each page to {@code reader} until it returns false. */
  private void listPages(
      String prefix,
      Consumer<ListObjectsV2Request.Builder> options,
      Predicate<ListObjectsV2Response> reader)
      throws IOException {
    var target = target(prefix);
    var request =
        ListObjectsV2Request.builder()
            .bucket(bucket)
            .expectedBucketOwner(owner)
            .prefix(target.key())
            .encodingType(EncodingType.URL);
    options.accept(request);
    while (true) {
      var page = target.call(s3 -> s3.listObjectsV2(request.build()));
      if (!reader.test(page) || !Boolean.TRUE.equals(page.isTruncated())) {
        return;
      }
      if (page.nextContinuationToken() == null) {
        throw new IOException(
            "The listing of " + target.url() + " is truncated, but has no continuation token.");
      }
      request.startAfter(null).continuationToken(page.nextContinuationToken());
    }
  }

  @Override
  public void delete(String name) throws IOException {
    var target = object(name);
    try {
      target.call(s3 ->
          s3.deleteObject(
              request -> request.bucket(bucket).key(target.key()).expectedBucketOwner(owner)));
    } catch (MissingObjectException e) {
      // Amazon S3 reports success for a missing object, but some other services do not.
    }
  }

  /**
   * Some services lack DeleteObjects. Each object that it does not report as deleted therefore gets
   * its own request, which also gives the reason for a refusal.
   */
  @Override
  public void deleteBatch(List<String> names) throws IOException {
    for (String name : names) {
      NameChecks.name(name);
    }
    var deletedKeys = names.size() > 1 ? tryDeleteObjects(names) : Set.<String>of();
    var remaining = names.stream().filter(name -> !deletedKeys.contains(base + name)).toList();
    try {
      Parallel.run(remaining.size(), PARALLEL_DELETES, i -> delete(remaining.get(i)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The deletion in " + describe("") + " was interrupted.");
    }
  }

  /** Returns the keys that the service reports as deleted. */
  private Set<String> tryDeleteObjects(List<String> names) throws IOException {
    var objects =
        names.stream().map(name -> ObjectIdentifier.builder().key(base + name).build()).toList();
    var request =
        DeleteObjectsRequest.builder()
            .bucket(bucket)
            .expectedBucketOwner(owner)
            .delete(delete -> delete.objects(objects))
            .build();
    try {
      return target("").call(s3 -> s3.deleteObjects(request)).deleted().stream()
          .map(DeletedObject::key)
          .collect(Collectors.toSet());
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      LOG.debug("DeleteObjects failed, so each object gets its own request: {}", e.getMessage());
      return Set.of();
    }
  }

  @Override
  public String describe(String name) {
    return target(name).url();
  }

  private S3Target object(String name) throws ObjectStoreException {
    NameChecks.name(name);
    return target(name);
  }

  private S3Target target(String name) {
    return new S3Target(connection, bucket, base + name, owner);
  }
}
