package dev.stator.control.placement.events;

import dev.stator.control.placement.history.LoadHistory;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.history.ClusterEvent;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records when health findings start and end. A finding is open if its last event is a start, so
 * the timeline is the only state that a restart or a new leader needs. Used by one thread.
 */
public final class FindingRecorder {
  /** A finding that returns sooner has not ended. */
  private static final Duration ABSENCE_MIN = Duration.ofSeconds(15);

  /** The same for a finding of an earlier term, which a new leader may need time to detect. */
  private static final Duration INHERITED_ABSENCE_MIN = Duration.ofSeconds(60);

  private static final int QUIET_SURVEYS_MIN = 6;

  private final String observer;
  private final LoadHistory history;
  private final InstantSource clock;
  private final Map<String, Long> absentSinceMillis = new HashMap<>();
  private final Set<String> seenInTerm = new HashSet<>();
  private long term = -1;
  private long quietSurveys;

  /**
   * @param observer empty for the leader's findings, or the ID of a member for those that it sees
   *     without a leader
   */
  public FindingRecorder(String observer, LoadHistory history, InstantSource clock) {
    this.observer = observer;
    this.history = history;
    this.clock = clock;
  }

  /** Compares the problems of one survey with the open findings. */
  public void record(long currentTerm, List<Finding> problems, ClusterImage image) {
    if (currentTerm != term) {
      term = currentTerm;
      absentSinceMillis.clear();
      seenInTerm.clear();
      quietSurveys = 0;
    }
    long now = clock.millis();
    var current = new LinkedHashMap<String, ClusterEvent>();
    problems.stream()
        .flatMap(each -> FindingEvents.starts(each, observer, image).stream())
        .forEach(start -> current.putIfAbsent(start.findingId(), start));
    var latest = latestEvents();
    seenInTerm.retainAll(latest.keySet());
    seenInTerm.addAll(current.keySet());
    var events = new ArrayList<ClusterEvent>();
    current.forEach((id, start) -> {
      var last = latest.remove(id);
      if (last == null || !FindingEvents.isStart(last)) {
        events.add(start.at(last == null ? now : Math.max(now, last.millis() + 1), 0));
      }
    });
    latest.values().removeIf(event -> !FindingEvents.isStart(event));
    events.addAll(ends(latest, now));
    history.recordEvents(events);
    quietSurveys = problems.isEmpty() && latest.isEmpty() ? quietSurveys + 1 : 0;
  }

  /** Whether the last several surveys were in one term, and no finding was open in any of them. */
  public boolean isQuiet() {
    return quietSurveys >= QUIET_SURVEYS_MIN;
  }

  private Map<String, ClusterEvent> latestEvents() {
    var latest = new HashMap<String, ClusterEvent>();
    history.events("", 0).stream()
        .filter(event -> FindingEvents.isOf(event, observer))
        .forEach(event -> latest.putIfAbsent(event.findingId(), event));
    return latest;
  }

  /** An end has the time of the first survey without the finding. */
  private List<ClusterEvent> ends(Map<String, ClusterEvent> absent, long nowMillis) {
    absentSinceMillis.keySet().retainAll(absent.keySet());
    var ends = new ArrayList<ClusterEvent>();
    absent.forEach((id, start) -> {
      long since = absentSinceMillis.merge(id, nowMillis, Math::min);
      if (nowMillis - since
          >= (seenInTerm.contains(id) ? ABSENCE_MIN : INHERITED_ABSENCE_MIN).toMillis()) {
        ends.add(FindingEvents.end(start, since));
      }
    });
    return ends;
  }
}
