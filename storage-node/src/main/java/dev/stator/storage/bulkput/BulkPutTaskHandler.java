package dev.stator.storage.bulkput;

import dev.stator.archive.bulkput.BulkPutTask;
import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.archive.task.TaskType;
import dev.stator.archive.text.Compression;
import dev.stator.archive.text.format.AwsFormats;
import dev.stator.expression.BulkConditionParser;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Throttle;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.feature.ControlPlaneContact;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.ingest.LeaderCaller;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Continues a bulk put from a checkpoint. A task ends after some seconds, so that a failure repeats
 * little work and other jobs get the node's task threads. It ends sooner if the job is aborted.
 *
 * <p>A task must first read past the records before its checkpoint. It then runs for a multiple of
 * that time, which bounds the share of repeated reading in a large object.
 */
public final class BulkPutTaskHandler implements DataTaskHandler<BulkPutTask, Checkpoint> {
  static final String OBJECT_MODIFIED = "ObjectModifiedInS3DuringImport";

  private static final Logger LOG = LoggerFactory.getLogger(BulkPutTaskHandler.class);
  private static final Duration RUN_TIME_MIN = Duration.ofSeconds(5);
  private static final int RUN_TIME_PER_SKIP_TIME = 8;
  private static final Duration MAP_TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<LeaderCaller> newCaller;
  private final Supplier<ClusterImage> map;
  private final ControlPlaneContact contact;
  private final Throttle.Clock clock;
  private @Nullable BulkConditionParser conditions;

  public BulkPutTaskHandler(NodeContext node) {
    this(
        () -> LeaderCaller.of(node), () -> node.replicas().map(), node.contact(), System::nanoTime);
  }

  BulkPutTaskHandler(
      Supplier<LeaderCaller> newCaller,
      Supplier<ClusterImage> map,
      ControlPlaneContact contact,
      Throttle.Clock clock) {
    this.newCaller = newCaller;
    this.map = map;
    this.contact = contact;
    this.clock = clock;
  }

  @Override
  public TaskType<BulkPutTask, Checkpoint> type() {
    return BulkPutTask.TYPE;
  }

  @Override
  public BackgroundPacer.Work startWork(BulkPutTask request, BackgroundPacer pacer) {
    return request.spec().tier() == BulkPutSpec.Tier.STANDARD
        ? pacer.startUrgent()
        : BackgroundPacer.idle().start();
  }

  @Override
  public Checkpoint run(BulkPutTask task, TaskContext context)
      throws IOException, InterruptedException {
    var leaders = newCaller.get();
    return run(task, context, leaders, leaders.awaitSchema(task.spec().table(), MAP_TIMEOUT));
  }

  Checkpoint run(BulkPutTask task, TaskContext context, LeaderCaller leaders, TableSchema table)
      throws IOException, InterruptedException {
    try (var results = new PutResults(context.stores(), task, table)) {
      var run = new Run(task, context, leaders, table, results);
      var checkpoint = run.toNextCheckpoint();
      if (task.jobNumber() != 0 && results.hasUncommittedLines()) {
        // An abandoned task must add no reports. With receipts, repeating its work is harmless.
        var _ = run.remainingLease();
      }
      results.commit();
      return checkpoint.withReports(results.reportedAhead(), task.attempt());
    }
  }

  /** Loads the parser on first use, because most nodes never need it. */
  private synchronized BulkConditionParser conditions() {
    if (conditions == null) {
      conditions = new BulkConditionParser();
    }
    return conditions;
  }

  /** One execution of a task. */
  private final class Run {
    private final BulkPutTask task;
    private final TaskContext context;
    private final TableSchema table;
    private final PutResults results;
    private final ObjectStore bucket;
    private final Pacing pacing;
    private final PutSender sender;
    private final ControlPlaneContact.Lease lease = contact.lease();
    private final RateLimit rateLimit;
    private Checkpoint checkpoint;
    private long endNanos = clock.nanoTime() + RUN_TIME_MIN.toNanos();

    Run(
        BulkPutTask task,
        TaskContext context,
        LeaderCaller leaders,
        TableSchema table,
        PutResults results)
        throws IOException {
      var source = task.spec().source();
      this.task = task;
      this.context = context;
      this.table = table;
      this.results = results;
      this.bucket = context.stores().bucket(source.bucket(), source.owner());
      this.pacing = Pacing.of(task.spec().tier(), context.work());
      this.rateLimit = new RateLimit(task.unitsPerSecond(), table, clock);
      this.checkpoint = task.from();
      this.sender =
          new PutSender(
              leaders, table, task.jobNumber(), results, pacing, this::remainingLease, rateLimit);
    }

    /**
     * A former control plane leader may not have cancelled its tasks, so the job is checked too.
     */
    private Duration remainingLease() throws IOException {
      var job = DataJob.find(map.get(), task.jobId());
      if (job != null && job.ended()) {
        throw new IOException("the bulk put has ended");
      }
      return lease.remaining();
    }

    /**
     * A task that fails after some progress returns that progress, so that the manifest lists it.
     * If the cause lasts, the next task fails without progress and reports it.
     */
    Checkpoint toNextCheckpoint() throws IOException, InterruptedException {
      try {
        while (checkpoint.endedObjects() < task.objects().size() && mayContinue()) {
          load(task.objects().get(checkpoint.endedObjects()));
        }
      } catch (IOException | DataJobException e) {
        if (checkpoint.equals(task.from())) {
          throw e;
        }
        LOG.info("A task of bulk put {} ends early: {}", task.jobId(), TaskFailures.describe(e));
      }
      // The next task can then start at once.
      rateLimit.awaitEarlierWrites();
      return checkpoint;
    }

    /** Continues an object, and advances the checkpoint after each buffer. */
    private void load(ListedObject object) throws IOException, InterruptedException {
      var source = task.spec().source();
      var before = checkpoint;
      var from = before.position(before.endedObjects());
      var position = from;
      requireUnchanged(object);
      results.beginObject(object.name());
      long startNanos = clock.nanoTime();
      try (var in = new CountingInput(bucket.get(object.name()));
          var records =
              AwsFormats.readPuts(in, source.format(), Compression.valueOf(source.compression()))) {
        var loader =
            new ObjectLoader(
                records,
                task.firstObject() + before.endedObjects(),
                table,
                BulkPutTaskHandler.this::conditions,
                results);
        loader.skip(from.records());
        if (from.records() > 0) {
          endNanos += (1 + RUN_TIME_PER_SKIP_TIME) * (clock.nanoTime() - startNanos);
        }
        do {
          loader.loadNext(sender, pacing, unitsPerBuffer());
          long bytes =
              loader.state() == Checkpoint.State.COMPLETE
                  ? object.bytes()
                  : Math.max(in.count, position.bytes());
          context.advance(loader.records() - position.records(), bytes - position.bytes());
          position = new Checkpoint.Position(loader.records(), bytes, loader.state());
          // The object stays open until it is known to be unchanged. A malformed record is read
          // again then, so it must not be counted yet.
          if (position.state() != Checkpoint.State.MALFORMED) {
            advance(
                before, new Checkpoint.Position(loader.records(), bytes, Checkpoint.State.OPEN));
          }
        } while (position.state() == Checkpoint.State.OPEN && mayContinue());
      }
      requireUnchanged(object);
      advance(before, position);
    }

    /**
     * @param before the checkpoint at which this task began the object
     */
    private void advance(Checkpoint before, Checkpoint.Position to) {
      var from = before.position(before.endedObjects());
      long records =
          to.records() - from.records() + (to.state() == Checkpoint.State.MALFORMED ? 1 : 0);
      var read = new BulkPutCounts(records, 0, to.bytes() - from.bytes(), Map.of());
      checkpoint = before.advance(to, read.plus(results.counts()));
      results.advanceTo(to);
    }

    /** Under a rate limit, a buffer takes about a second. */
    private long unitsPerBuffer() {
      return task.unitsPerSecond() == 0
          ? Long.MAX_VALUE
          : Math.max(1, task.unitsPerSecond() / (1 + table.indexes().size()));
    }

    /** A map that lacks the job is older than the job. */
    private boolean mayContinue() {
      var job = DataJob.find(map.get(), task.jobId());
      return clock.nanoTime() - endNanos < 0
          && (job == null || job.state() == DataJob.State.RUNNING);
    }

    private void requireUnchanged(ListedObject object) throws IOException {
      var current = bucket.stat(object.name());
      if (current == null || !current.etag().equals(object.etag())) {
        throw new DataJobException(
            OBJECT_MODIFIED,
            "The object %s was changed or deleted during the bulk put."
                .formatted(task.spec().source().url(object.name())));
      }
    }
  }

  private static final class CountingInput extends FilterInputStream {
    private long count;

    CountingInput(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int value = in.read();
      count += value < 0 ? 0 : 1;
      return value;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = in.read(buffer, offset, length);
      count += Math.max(read, 0);
      return read;
    }
  }
}
