package dev.stator.control.placement.events;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.history.ClusterEvent;
import dev.stator.model.history.ClusterEvent.Category;
import dev.stator.model.history.ClusterEvent.Level;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingFilter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes the start and the end of health findings.
 *
 * <p>Messages contain changing figures and causes. A finding is therefore identified by its check,
 * level, subject and advice, and by the nodes that it names. All partitions count as one subject,
 * so the number of events does not depend on theirs.
 */
final class FindingEvents {
  private static final Pattern GROUPED_SUBJECT = Pattern.compile("partition \\d+|and \\d+ more");
  private static final Pattern TABLE = Pattern.compile("\\btable ([\\w.-]+)");
  private static final Pattern NUMBER = Pattern.compile("\\d+");
  private static final Pattern WORD = Pattern.compile("[\\w-]+");

  private FindingEvents() {}

  /**
   * Returns events without a time.
   *
   * @param observer the member that has no leader, or empty for the leader
   */
  static List<ClusterEvent> starts(Finding finding, String observer, ClusterImage image) {
    var groups = new TreeMap<String, List<String>>();
    for (String subject : finding.subjects()) {
      groups
          .computeIfAbsent(
              GROUPED_SUBJECT.matcher(subject).matches() ? "" : subject, _ -> new ArrayList<>())
          .add(subject);
    }
    if (groups.isEmpty()) {
      groups.put("", List.of());
    }
    return groups.entrySet().stream()
        .map(
            group -> start(finding.withSubjects(group.getValue()), group.getKey(), observer, image))
        .toList();
  }

  private static ClusterEvent start(
      Finding finding, String subject, String observer, ClusterImage image) {
    String text = FindingFilter.apply(finding).text();
    var nodes =
        WORD.matcher(text)
            .results()
            .map(match -> match.group())
            .filter(image.nodes()::containsKey)
            .distinct()
            .sorted()
            .toList();
    String identity =
        List.of(
                finding.check(),
                finding.level(),
                subject,
                nodes,
                NUMBER.matcher(finding.advice()).replaceAll(""))
            .toString();
    return ClusterEvent.of(
            Category.HEALTH,
            finding.level() == Finding.Level.FAILURE ? Level.ERROR : Level.WARNING,
            observer.isEmpty()
                ? text
                : "%s (Seen by member %s while it had no leader.)".formatted(text, observer))
        .withNodes(nodes)
        .withTable(tableIn(subject, image))
        .withFindingId(
            observer + "/" + UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)));
  }

  /** The console shows an event of a table only to users who may describe that table. */
  private static ClusterEvent.@Nullable Table tableIn(String subject, ClusterImage image) {
    var name = TABLE.matcher(subject);
    if (!name.find()) {
      return null;
    }
    return image.tables().values().stream()
        .filter(table -> table.name().equals(name.group(1)))
        .findFirst()
        .map(ClusterEvent.Table::of)
        .orElse(null);
  }

  static boolean isOf(ClusterEvent event, String observer) {
    return event.findingId().startsWith(observer + "/");
  }

  static boolean isStart(ClusterEvent event) {
    return event.level() != Level.INFO;
  }

  /** The text does not claim a repair: a finding also ends when its process stops responding. */
  static ClusterEvent end(ClusterEvent start, long millis) {
    return ClusterEvent.info(Category.HEALTH, "No longer reported: " + start.text())
        .withNodes(start.nodes())
        .withTable(start.table())
        .withFindingId(start.findingId())
        .at(Math.max(millis, start.millis() + 1), 0);
  }
}
