package dev.stator.control;

import dev.stator.model.settings.ScrubSettings;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.concurrent.Throttle;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a member's Raft log and small files periodically. The schedule begins at its start, because
 * opening them checks them too.
 */
final class MemberFileScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(MemberFileScrubber.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final MemberContext member;
  private final VersionFile directory;
  private final Throttle throttle;
  private long readNanos = System.nanoTime();

  MemberFileScrubber(MemberContext member, VersionFile directory) {
    this.member = member;
    this.directory = directory;
    this.throttle = new Throttle(() -> ScrubSettings.BYTES_PER_SECOND.get(member.image()));
  }

  Duration runRound() {
    if (ScrubSettings.areFilesDue(
        member.image(), Duration.ofNanos(System.nanoTime() - readNanos))) {
      readNanos = System.nanoTime();
      try {
        var _ = directory.repairFiles();
      } catch (IOException e) {
        LOG.error("The scrub cannot repair a file. Check the disk", e);
      }
      member.leadership().scrub(throttle::pass);
    }
    return TICK;
  }
}
