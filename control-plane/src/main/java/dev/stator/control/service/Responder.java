package dev.stator.control.service;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.LeaderTrailer;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.runtime.health.UnexpectedExceptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Runs the handler of a unary RPC and turns its result or exception into the gRPC response. */
public final class Responder {
  private final Leadership leadership;
  private final Supplier<List<Peer>> members;
  private final MapHistory history;

  public Responder(Leadership leadership, Supplier<List<Peer>> members, MapHistory history) {
    this.leadership = leadership;
    this.members = members;
    this.history = history;
  }

  /**
   * Runs the handler once a majority has confirmed that this member leads, so that it sees every
   * completed change. Otherwise the error's trailer names the leader.
   */
  public <T> void onLeader(StreamObserver<T> observer, Callable<T> handler) {
    onUnconfirmedLeader(
        observer,
        () -> {
          if (leadership.confirm() < 0) {
            throw notLeader("no majority has confirmed that this member leads");
          }
          return handler.call();
        });
  }

  /**
   * Like {@link #onLeader}, but also runs on a deposed leader that does not know it yet. For
   * periodic reports and statistics, and for handlers that confirm the leadership themselves.
   */
  public <T> void onUnconfirmedLeader(StreamObserver<T> observer, Callable<T> handler) {
    onAnyMember(
        observer,
        () -> {
          if (!leadership.serving()) {
            throw notLeader("this member does not lead");
          }
          if (history.latest().clusterId().isEmpty()) {
            throw notLeader("the cluster is not formed yet");
          }
          return handler.call();
        });
  }

  public <T> void onAnyMember(StreamObserver<T> observer, Callable<T> handler) {
    try {
      observer.onNext(handler.call());
      observer.onCompleted();
    } catch (StatusRuntimeException e) {
      observer.onError(e);
    } catch (ZoneRiskException e) {
      observer.onError(e.toStatus());
    } catch (DeposedException e) {
      observer.onError(notLeader(String.valueOf(e.getMessage())));
    } catch (IllegalArgumentException e) {
      observer.onError(
          Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
    } catch (Exception e) {
      UnexpectedExceptions.check("control-call", e);
      observer.onError(
          Status.INTERNAL.withDescription(e.toString()).withCause(e).asRuntimeException());
    }
  }

  /** Returns the result as the type that its command produces, or throws if it was refused. */
  public static <R extends MetadataResult> R expect(Class<R> type, MetadataResult result) {
    if (result instanceof MetadataResult.Refused(var reason)) {
      throw refused(reason);
    }
    if (!type.isInstance(result)) {
      throw new IllegalStateException("Expected " + type.getSimpleName() + ", got " + result);
    }
    return type.cast(result);
  }

  public static StatusRuntimeException refused(String reason) {
    return Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException();
  }

  private StatusRuntimeException notLeader(String reason) {
    var leader = leadership.status().leader();
    var trailer =
        members.get().stream()
            .filter(member -> member.id().equals(leader))
            .findFirst()
            .map(member -> LeaderTrailer.naming(member.serviceAddress()))
            .orElseGet(LeaderTrailer::none);
    return Status.UNAVAILABLE.withDescription(reason).asRuntimeException(trailer);
  }
}
