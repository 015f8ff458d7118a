package dev.stator.rpc.directory;

import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.wire.ExchangeCountersReply;
import dev.stator.proto.wire.ExchangeCountersRequest;
import dev.stator.proto.wire.MemberCounterServiceGrpc;
import dev.stator.rpc.directory.CounterCalls.Answer;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges a storage node's {@link DirectoryCounters} with every member. Thread-safe. */
public final class MemberCounterClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCounterClient.class);

  /** Each write of the counters starts a round sooner. */
  private static final Duration INTERVAL = Duration.ofMillis(1_500);

  private static final Duration CONTESTED_PAUSE = Duration.ofMillis(250);

  private final DirectoryCounters counters;
  private final String serviceAddress;
  private final Supplier<List<String>> members;
  private final Function<String, Channel> channels;
  private final long processId = new SecureRandom().nextLong();
  private final long startedNanos = System.nanoTime();
  private final Map<String, Member> byAddress = new HashMap<>();
  private final CompletableFuture<IOException> refusal = new CompletableFuture<>();
  private final BackgroundLoop loop = BackgroundLoop.virtual("exchange-counters", this::runRound);

  private static final class Member {
    CompletableFuture<Answer> call = CompletableFuture.completedFuture(Answer.NONE);
    volatile long nonce;

    /** Whether the directory is a copy whose original may still be in use. */
    volatile boolean contested;
  }

  public MemberCounterClient(
      DirectoryCounters counters,
      String serviceAddress,
      Supplier<List<String>> members,
      Function<String, Channel> channels) {
    this.counters = counters;
    this.serviceAddress = serviceAddress;
    this.members = members;
    this.channels = channels;
  }

  /** Returns the ID of a storage node's directory. */
  public static String directoryId(NodeIdentity node) {
    return node.clusterId() + "/" + node.nodeId();
  }

  public void start() {
    counters.afterWrite(loop::wake);
    loop.startAfter(INTERVAL);
  }

  /** Completes if another process runs as this node. This one must then stop. */
  public CompletionStage<IOException> refusal() {
    return refusal.minimalCompletionStage();
  }

  /**
   * Compares the counters with the members that run. An old copy also waits until they know whether
   * the original still runs.
   *
   * @return false if this process was refused or closed
   */
  public boolean awaitComparison() {
    while (!refusal.isDone() && !loop.isClosed()) {
      CounterCalls.awaitMajority(callAll());
      if (!isContested()) {
        break;
      }
      LockSupport.parkNanos(CONTESTED_PAUSE.toNanos());
    }
    if (refusal.isDone() || loop.isClosed()) {
      return false;
    }
    counters.logIfNotCompared();
    return true;
  }

  private synchronized boolean isContested() {
    return byAddress.values().stream().anyMatch(member -> member.contested);
  }

  private Duration runRound() {
    var _ = callAll();
    return INTERVAL;
  }

  /** Returns one call for each member, which may already have been in flight. */
  synchronized List<CompletableFuture<Answer>> callAll() {
    var addresses = members.get();
    byAddress.keySet().retainAll(addresses);
    for (String address : addresses) {
      var member = byAddress.computeIfAbsent(address, _ -> new Member());
      if (member.call.isDone()) {
        var previous = member.call;
        member.call =
            CompletableFuture.supplyAsync(() -> call(address, member), Thread::startVirtualThread);
        var _ = previous.join(); // throws its unexpected exception
      }
    }
    return byAddress.values().stream().map(member -> member.call).toList();
  }

  private Answer call(String address, Member member) {
    var request =
        ExchangeCountersRequest.newBuilder()
            .setCounters(counters.stored())
            .setServiceAddress(serviceAddress)
            .setProcessId(processId)
            .setUptimeMillis((System.nanoTime() - startedNanos) / 1_000_000)
            .setNonce(member.nonce);
    try {
      var reply =
          MemberCounterServiceGrpc.newBlockingStub(channels.apply(address))
              .withDeadlineAfter(CounterCalls.TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .exchangeCounters(request.build());
      accept(member, reply);
      return counters.classify(reply.getKnownMillis());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.ALREADY_EXISTS) {
        refusal.complete(new IOException(e.getStatus().getDescription()));
      }
      member.contested = false;
      LOG.debug("No directory counters from {}: {}", address, e.getMessage());
      return Answer.NONE;
    }
  }

  private void accept(Member member, ExchangeCountersReply reply) {
    String memberId = reply.getDirectoryId();
    member.nonce = reply.getNonce();
    counters.record(memberId, "", reply.getOwn());
    member.contested = reply.getContested() && reply.getSeen() > counters.own(memberId);
    if (member.contested) {
      counters.markOutdated(); // higher counters would make the original look like an old copy
    } else {
      counters.compare(memberId, reply.getSeen());
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
