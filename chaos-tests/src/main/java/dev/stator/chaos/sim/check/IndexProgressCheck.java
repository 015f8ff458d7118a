package dev.stator.chaos.sim.check;

import dev.stator.model.Bytes;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Proposal;
import dev.stator.replication.ReplicatedLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the progress of index propagation commits only in the term in which it was proposed.
 * Later, it can restore a deleted index row, but so rarely that {@link IndexCheck} would need many
 * seeds.
 */
public record IndexProgressCheck(ReplicatedLog<?> log, Violations violations)
    implements InvocationHandler {

  /** Returns a view of the log that checks its proposals. */
  public static ReplicatedLog<?> wrap(ReplicatedLog<?> log, Violations violations) {
    return (ReplicatedLog<?>)
        Proxy.newProxyInstance(
            ReplicatedLog.class.getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            new IndexProgressCheck(log, violations));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("proposeBackground")) {
      return proposeBackground((long) arguments[0], (byte[]) arguments[1]);
    }
    try {
      return method.invoke(log, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private CompletableFuture<?> proposeBackground(long requiredTerm, byte[] command) {
    long term = log.status().term();
    return log.proposeBackground(requiredTerm, command)
        .whenComplete((proposal, _) -> {
          if (proposal instanceof Proposal.Committed<?>(var position, _)
              && position.term() != term
              && CommandCodec.decode(Bytes.wrap(command)).body()
                  instanceof LogCommand.IndexesShipped) {
            violations.report("index progress of term " + term + " was committed at " + position);
          }
        });
  }
}
