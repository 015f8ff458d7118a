package dev.stator.proto.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.pitr.PitrArchive;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Finds the change feed consumers that no PITR archive will read again. The control plane removes
 * such a consumer from its table's current partitions, and the former ones remove it themselves.
 * Used by one thread.
 */
public final class PitrConsumers {
  /** Before this cluster version, the control plane must send a removal to every partition. */
  public static final int NODES_REMOVE_SINCE_VERSION = 4;

  private static final Pattern NAME = Pattern.compile("pitr/(.+)/([0-9]{1,18})");

  /** An archive's consumers are obsolete if their sequence number is below the minimum. */
  private record Archive(String id, long sequenceMin) {}

  private ClusterProperties decodedFrom = ClusterProperties.EMPTY;
  private Map<String, Archive> byText = Map.of();
  private Map<String, Archive> byId = Map.of();

  /**
   * @param sequence the number of the manifest that introduces the consumer
   */
  public static String name(String archiveId, long sequence) {
    return "pitr/" + archiveId + "/" + sequence;
  }

  /** Returns false for a consumer that the map does not show, because it may be newer. */
  public boolean isObsolete(ClusterImage image, String consumer) {
    var name = NAME.matcher(consumer);
    if (!name.matches()) {
      return false;
    }
    if (image.propertySet() != decodedFrom) {
      decodeChanged(image);
    }
    var archive = byId.get(name.group(1));
    return archive != null && Long.parseLong(name.group(2)) < archive.sequenceMin();
  }

  private void decodeChanged(ClusterImage image) {
    var previous = byText;
    byText = new HashMap<>();
    byId = new HashMap<>();
    for (String text :
        ClusterProperties.withPrefix(image, PitrProperties.ARCHIVE_PREFIX).values()) {
      var archive = previous.get(text);
      if (archive == null) {
        var decoded = PitrProperties.decode(text);
        archive = new Archive(decoded.id(), sequenceMin(decoded));
      }
      byText.put(text, archive);
      byId.put(archive.id(), archive);
    }
    decodedFrom = image.propertySet();
  }

  private static long sequenceMin(PitrArchive archive) {
    return switch (archive.state()) {
      case DISABLED, DELETED -> Long.MAX_VALUE;
      case ACTIVE, EXTERNAL -> {
        var feed = archive.feed();
        var name = NAME.matcher(feed == null ? "" : feed.consumer());
        yield name.matches() ? Long.parseLong(name.group(2)) : 0;
      }
    };
  }
}
