package dev.stator.router.delivery.trigger.permit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.rpc.approval.Approvals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnerApprovalTest {
  private static final TriggerTarget CAT = new TriggerTarget.Command("cat");
  private static final TriggerRecord TRIGGER = trigger(1, "Music", CAT, "/dead");

  private final Path home;
  private final Approvals own;
  private final Approvals ofUser;
  private final List<ShownTrigger> listed = new ArrayList<>();
  private String clusterId = "cluster";

  OwnerApprovalTest(@TempDir Path directory) {
    home = directory.resolve("home");
    own = Approvals.in(directory.resolve("data"));
    ofUser = Approvals.ofUser(Map.of("HOME", home.toString()));
  }

  private static TriggerRecord trigger(
      long id, String table, TriggerTarget target, String deadLetters) {
    var options =
        new TriggerOptions(
            1,
            Duration.ZERO,
            false,
            List.of(),
            0,
            60,
            false,
            false,
            deadLetters,
            Duration.ofSeconds(1));
    return TriggerRecord.of(id, new TriggerSpec("0", "r", table, "l", target, options), 0);
  }

  private boolean runs(TriggerRecord trigger) {
    return new OwnerApproval(own, ofUser, () -> clusterId, () -> listed).permit(trigger).check()
        == null;
  }

  private String name(TriggerRecord trigger) {
    return Approvals.nameOf(clusterId, trigger);
  }

  @Test
  void anApprovalCoversNothingButItsTrigger() throws IOException {
    assertFalse(runs(TRIGGER));
    ofUser.add(name(TRIGGER));
    assertTrue(runs(TRIGGER));
    assertFalse(runs(trigger(2, "Music", CAT, "/dead")));
    assertFalse(runs(trigger(1, "Other", CAT, "/dead")));
    assertFalse(runs(trigger(1, "Music", new TriggerTarget.Command("sh"), "/dead")));
    assertFalse(runs(trigger(1, "Music", CAT, "/other")));
    assertFalse(runs(trigger(1, "Music", new TriggerTarget.Command("cat/dead"), "")));
    clusterId = "other";
    assertFalse(runs(TRIGGER));
  }

  @Test
  void anApprovalOutlivesTheHomeDirectory() throws IOException {
    ofUser.add(name(TRIGGER));
    assertTrue(runs(TRIGGER));
    ofUser.remove(name(TRIGGER));
    assertTrue(runs(TRIGGER));
  }

  @Test
  void aDirectoryThatOthersCanChangeApprovesNothing() throws IOException {
    ofUser.add(name(TRIGGER));
    setMode(ofUser.directory(), "rwxrwx---");
    assertFalse(runs(TRIGGER));
    setMode(ofUser.directory(), "rwx------");
    setMode(home, "rwxrwxrwx");
    assertFalse(runs(TRIGGER));
    Files.setAttribute(home, "unix:mode", 01777);
    assertTrue(runs(TRIGGER));
  }

  /** Only root can give a directory away. For other users, it stays their own. */
  @Test
  void aDirectoryOfAnotherUserApprovesNothing() throws IOException {
    ofUser.add(name(TRIGGER));
    boolean root = Files.getAttribute(home, "unix:uid").equals(0);
    if (root) {
      Files.setAttribute(home, "unix:uid", 65534);
    }
    assertEquals(!root, runs(TRIGGER));
  }

  @Test
  void theApprovalsOfRemovedTriggersAreDeleted() throws IOException {
    var paused = trigger(2, "Music", CAT, "");
    listed.add(new ShownTrigger(paused, false, TriggerHealth.UNKNOWN));
    for (var each : List.of(TRIGGER, paused, trigger(3, "Music", CAT, ""))) {
      own.add(name(each));
    }
    assertTrue(runs(TRIGGER));
    assertEquals(Set.of(name(TRIGGER), name(paused)), Set.copyOf(own.names()));
  }

  private static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }
}
