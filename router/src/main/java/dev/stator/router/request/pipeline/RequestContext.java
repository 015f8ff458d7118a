package dev.stator.router.request.pipeline;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.fault.StrictRules;
import dev.stator.router.request.fault.RequestFaults;
import dev.stator.router.request.history.RequestKind;
import dev.stator.router.request.plan.TableAccess;
import dev.stator.router.security.access.RequestAccess;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.support.admission.UnparsedRequest;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one request in the pipeline: its caller, its memory and what it has consumed.
 * Belongs to the request's thread, except that the parts of a batch use its memory and write IDs
 * concurrently.
 */
public final class RequestContext {
  static final int NOT_IN_BATCH = -1;

  private final Principal principal;
  private final RequestAccess access;
  private final RequestMemory memory;
  private final Supplier<WriteId> writeIds;
  private final List<TableUsage> usages = new ArrayList<>(1);
  private @Nullable WriteId writeId;
  private boolean tableLookupStarted;
  private boolean admitted;
  private boolean cachesEveryTable;
  private StrictRules strictRules = StrictRules.NONE;
  private volatile boolean earlierAttemptsThrottled;
  private @Nullable RequestFaults faults;
  private @Nullable UnparsedRequest unparsed;
  private LongConsumer abandonmentCheck = _ -> {};

  // The parts of a batch all set the same values, before the request's thread reads them.
  private RequestKind kind = RequestKind.OTHER;
  private boolean throttleCounted;
  private OverloadCause overloadCause = OverloadCause.NODE_BUSY;

  /**
   * @param writeIds creates the ID under which partitions deduplicate the request's writes. It is
   *     called at most once, and only if the request writes.
   */
  public RequestContext(Principal principal, RequestMemory memory, Supplier<WriteId> writeIds) {
    this.principal = principal;
    this.access = new RequestAccess(principal);
    this.memory = memory;
    this.writeIds = writeIds;
  }

  /** Returns a context for background work that counts its memory in another account. */
  public static RequestContext background(Principal principal) {
    return new RequestContext(principal, RequestMemory.unlimited(), WriteId::random);
  }

  /**
   * Makes the request use the cache for every table, whatever the table's setting. The DAX front
   * end calls this before it executes a plan.
   */
  public RequestContext cacheEveryTable() {
    cachesEveryTable = true;
    return this;
  }

  boolean cachesEveryTable() {
    return cachesEveryTable;
  }

  /** Subjects the request to strict mode. Only the DynamoDB API's front end calls this. */
  public void setStrictRules(StrictRules rules) {
    strictRules = rules;
  }

  public boolean isStrict(StrictRule rule) {
    return strictRules.has(rule);
  }

  /** Subjects the request to the lab's faults. Only the DynamoDB API's front end calls this. */
  public void injectFaults(@Nullable RequestFaults selected) {
    faults = selected;
  }

  public @Nullable RequestFaults faults() {
    return faults;
  }

  /** Returns the lab's fault for one read, write or search, or null. */
  RequestFaults.@Nullable PartFault fault(TableAccess part) {
    return faults == null ? null : faults.of(part);
  }

  public Principal principal() {
    return principal;
  }

  public RequestAccess access() {
    return access;
  }

  /** Whether the request got as far as looking up a table for its items. */
  public boolean tableLookupStarted() {
    return tableLookupStarted;
  }

  void startTableLookup() {
    tableLookupStarted = true;
  }

  /**
   * Records that one read has passed the table's limit. Later reads of the request are charged but
   * not throttled, because a SELECT of many keys could otherwise never finish a page.
   */
  void admit() {
    admitted = true;
  }

  boolean isAdmitted() {
    return admitted;
  }

  RequestKind kind() {
    return kind;
  }

  void kind(RequestKind executed) {
    kind = executed;
  }

  /** Records that the load history has a throttle event of this request. */
  public void markThrottleCounted() {
    throttleCounted = true;
  }

  boolean isThrottleCounted() {
    return throttleCounted;
  }

  /** Records the cause of the error that ends the request, in case it is a throttling error. */
  public void overloadCause(OverloadCause cause) {
    overloadCause = cause;
  }

  OverloadCause overloadCause() {
    return overloadCause;
  }

  public RequestMemory memory() {
    return memory;
  }

  /** Records that the request was admitted before it was parsed. */
  void unparsed(UnparsedRequest admittedAs) {
    unparsed = admittedAs;
  }

  @Nullable UnparsedRequest unparsed() {
    return unparsed;
  }

  /** Sets a check of each notAfter, which throws if the client has abandoned the request. */
  public void setAbandonmentCheck(LongConsumer check) {
    abandonmentCheck = check;
  }

  /** Call this after choosing a write's notAfter, which then limits every later wait. */
  void requireNotAbandoned(long notAfterMillis) {
    abandonmentCheck.accept(notAfterMillis);
  }

  WriteId writeId(int position) {
    return position == NOT_IN_BATCH ? writeId() : writeId().part(position);
  }

  /** Returns the ID under which the request's retries are deduplicated. */
  public synchronized WriteId writeId() {
    var id = writeId;
    if (id == null) {
      id = writeIds.get();
      writeId = id;
    }
    return id;
  }

  /** Records that this is an SDK's retry, and that every earlier attempt was throttled. */
  public void markEarlierAttemptsThrottled() {
    earlierAttemptsThrottled = true;
  }

  /** Whether an earlier attempt of the SDK's call may have been applied, or still may be. */
  boolean mayFollowAppliedAttempt() {
    return !writeId().isNew() && !earlierAttemptsThrottled;
  }

  /** Returns what the request has consumed in a table. */
  TableUsage usage(TableRecord table) {
    for (var usage : usages) {
      if (usage.isOf(table)) {
        return usage;
      }
    }
    usages.add(new TableUsage(table));
    return usages.getLast();
  }

  /** Returns the name of the first table that the request has found, or an empty string. */
  public String firstTableName() {
    var table = usages.isEmpty() ? null : usages.getFirst().table();
    return table == null ? "" : table.name();
  }

  /** Returns the usage of each table found so far, or one usage without a table. */
  List<TableUsage> usages() {
    if (usages.isEmpty()) {
      usages.add(new TableUsage(null));
    }
    return usages;
  }
}
