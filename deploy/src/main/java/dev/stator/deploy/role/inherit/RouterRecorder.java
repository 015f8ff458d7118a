package dev.stator.deploy.role.inherit;

import static dev.stator.deploy.role.inherit.RouterRecord.ACCOUNT;
import static dev.stator.deploy.role.inherit.RouterRecord.KINESIS_ENDPOINT;
import static dev.stator.deploy.role.inherit.RouterRecord.REGION;
import static dev.stator.deploy.role.inherit.RouterRecord.WEB_IDENTITY;

import dev.stator.deploy.settings.Settings;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.router.security.webidentity.IssuerConfig;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.rpc.control.RefusedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the settings of one router to the {@link RouterRecord}. One thread at a time may use it.
 */
public final class RouterRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(RouterRecorder.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final SettingsInheritance inheritance;
  private final String issuers;
  private final Set<String> recorded = new HashSet<>();

  public RouterRecorder(SettingsInheritance inheritance, List<IssuerConfig> issuers) {
    this.inheritance = inheritance;
    this.issuers =
        issuers.stream()
            .map(each -> each.issuer() + " " + new TreeSet<>(each.audiences()))
            .sorted()
            .collect(Collectors.joining(", "));
  }

  /** Returns the values that the router runs with. An empty one is not set. */
  Map<String, String> values() {
    var running = inheritance.running();
    return Map.of(
        ACCOUNT,
        running.text(ACCOUNT).orElse(""),
        REGION,
        running.text(REGION).orElse(""),
        KINESIS_ENDPOINT,
        running.text(KINESIS_ENDPOINT).filter(text -> !text.equals(Settings.NONE)).orElse(""),
        WEB_IDENTITY,
        issuers);
  }

  /**
   * Records the values that are due. Blocks for a few seconds at most.
   *
   * @return whether the map already had them. Otherwise call it again with a later map
   */
  public boolean record(ClusterImage map, ControlPlaneClient controlPlane) {
    if (map.clusterVersion() < RouterRecord.SINCE_VERSION) {
      return true;
    }
    var due =
        values().entrySet().stream()
            .filter(each -> !recorded.contains(each.getKey()) && isOwn(each.getKey()))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    var change = RouterRecord.change(map, due);
    try {
      if (change == null
          || new PropertiesClient(controlPlane).change(List.of(change), TIMEOUT).isPresent()) {
        recorded.addAll(due.keySet());
      }
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      LOG.debug("Cannot record the router's settings yet: {}", e.getMessage());
    }
    return change == null;
  }

  /**
   * A default is recorded only once it is pinned, so that a router that sets a value comes first.
   */
  private boolean isOwn(String name) {
    return name.equals(WEB_IDENTITY) || inheritance.isFinal(name);
  }
}
