package dev.stator.proto.trigger;

import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.proto.wire.RunTriggersRequest;
import java.util.List;

/**
 * The triggers that a router runs, as it reports them to the control plane.
 *
 * @param router host:port/instance, which changes with each start
 * @param local whether it may run commands and write files on its machine
 * @param leaves whether it accepts no further triggers
 * @param localByDefault {@code local} is set only because the router reaches the control plane over
 *     loopback
 * @param checksPermits whether it checks before each delivery that the trigger may deliver. Routers
 *     before release 0.6.0 run whatever they are assigned
 */
public record HeldTriggers(
    String router,
    boolean local,
    List<Held> held,
    boolean leaves,
    boolean localByDefault,
    boolean checksPermits) {
  public HeldTriggers {
    held = List.copyOf(held);
  }

  public HeldTriggers(String router, boolean local, List<Held> held, boolean leaves) {
    this(router, local, held, leaves, false, true);
  }

  public HeldTriggers withLocalByDefault(boolean byDefault) {
    return new HeldTriggers(router, local, held, leaves, byDefault, checksPermits);
  }

  public record Held(TriggerProgress progress, TriggerHealth health) {}

  public RunTriggersRequest encode() {
    var message =
        RunTriggersRequest.newBuilder()
            .setRouter(router)
            .setLocal(local)
            .setLeaves(leaves)
            .setLocalByDefault(localByDefault)
            .setChecksPermits(checksPermits);
    for (var each : held) {
      message
          .addHeldBuilder()
          .setProgress(TriggerCodec.encode(each.progress()))
          .setHealth(TriggerCodec.encode(each.health()));
    }
    return message.build();
  }

  public static HeldTriggers decode(RunTriggersRequest message) {
    return new HeldTriggers(
        message.getRouter(),
        message.getLocal(),
        message.getHeldList().stream()
            .map(each ->
                new Held(
                    TriggerCodec.decode(each.getProgress()), TriggerCodec.decode(each.getHealth())))
            .toList(),
        message.getLeaves(),
        message.getLocalByDefault(),
        message.getChecksPermits());
  }
}
