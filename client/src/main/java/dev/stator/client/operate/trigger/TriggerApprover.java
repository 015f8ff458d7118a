package dev.stator.client.operate.trigger;

import dev.stator.admin.AdminClient;
import dev.stator.client.CommandFailure;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.rpc.approval.Approvals;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;

/** Approves one trigger's command and files for the open routers that run as this user. */
final class TriggerApprover {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** A router looks for approvals and reports about once a second. */
  private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(4);

  private final AdminClient admin;
  private final TriggerRecord trigger;
  private final String name;
  private final Approvals ofUser = Approvals.ofUser(System.getenv());

  /**
   * @param trigger as the user has entered or confirmed it. The control plane's record can differ
   */
  TriggerApprover(AdminClient admin, TriggerRecord trigger) {
    this.admin = admin;
    this.trigger = trigger;
    this.name = Approvals.nameOf(admin.image().clusterId(), trigger);
  }

  /** Writes the approval to the user's home directory. Returns false if that fails. */
  boolean approve() {
    return !trigger.spec().local() || admin.security().enabled() || addTo(ofUser);
  }

  void revoke() {
    try {
      ofUser.remove(name);
    } catch (IOException e) {
      // No other trigger can use the approval.
    }
  }

  /**
   * Waits until a router runs the trigger, and returns its last state. A router with another home
   * directory gets the approval in its data directory, if this user can write there.
   *
   * @throws CommandFailure if the router does not accept this user's approval
   */
  ShownTrigger awaitStart() throws InterruptedException {
    var start = Poll.of(START_TIMEOUT, POLL_INTERVAL);
    var notice = Poll.of(NOTICE_TIMEOUT, POLL_INTERVAL);
    while (true) {
      var shown = TriggerText.shown(admin, trigger.triggerId());
      var stop = shown.stop();
      if (stop == null || stop.cause() != TriggerStop.Cause.NOT_APPROVED) {
        notice.restart();
        if (TriggerText.begun(shown) || !start.pause()) {
          return shown;
        }
      } else if (!(addToRouter(stop.detail()) ? start : notice).pause()) {
        throw new CommandFailure(
            "Trigger %s is stopped in router %s. %s"
                .formatted(trigger.name(), shown.routerAddress(), stop.reason()),
            stop.remedy(trigger.name()));
      }
    }
  }

  private boolean addToRouter(String directory) {
    try {
      var approvals = new Approvals(Path.of(directory));
      return approvals.exists() && addTo(approvals);
    } catch (InvalidPathException e) {
      return false;
    }
  }

  private boolean addTo(Approvals approvals) {
    try {
      approvals.add(name);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
