package dev.stator.control.service.metadata;

import dev.stator.control.cluster.upgrade.VersionSurvey;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCommand.RaiseClusterVersion;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.Bytes;
import dev.stator.proto.upgrade.UpgradeStatus;
import dev.stator.proto.wire.UpgradeRequest;
import dev.stator.proto.wire.UpgradeStatusMessage;
import java.util.ArrayList;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the RPCs of a rolling upgrade. */
final class UpgradeHandler {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeHandler.class);

  private final Leadership leadership;
  private final MapHistory history;
  private final MapStreams streams;
  private final VersionSurvey survey;

  UpgradeHandler(
      Leadership leadership, MapHistory history, MapStreams streams, VersionSurvey survey) {
    this.leadership = leadership;
    this.history = history;
    this.streams = streams;
    this.survey = survey;
  }

  UpgradeStatusMessage status(UpgradeRequest request) throws InterruptedException {
    return survey.collect(history.latest()).encode(request);
  }

  /**
   * An older process can still start between the survey and the commit. That is safe: it stops when
   * it sees the new version, like one that starts later.
   */
  UpgradeStatusMessage finalizeUpgrade(UpgradeRequest request) throws InterruptedException {
    long term = leadership.servingTerm();
    var status = survey.collect(history.latest());
    if (status.state() != UpgradeStatus.State.READY) {
      return status.encode(request);
    }
    int target = status.targetVersion();
    var result = leadership.propose(term, Bytes.EMPTY, new RaiseClusterVersion(target));
    var _ = Responder.expect(MetadataResult.Done.class, result);
    LOG.info("Raised the cluster version from {} to {}", status.clusterVersion(), target);
    return new UpgradeStatus(target, status.members(), status.partitionVersions()).encode(request);
  }

  UpgradeStatusMessage memberVersions() {
    var members = new ArrayList<>(streams.routers());
    members.add(survey.self());
    return new UpgradeStatus(history.latest().clusterVersion(), members, new TreeMap<>()).encode();
  }
}
