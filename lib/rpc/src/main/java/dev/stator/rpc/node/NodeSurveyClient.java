package dev.stator.rpc.node;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.cluster.ImageAssembler;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.NodeSurvey;
import dev.stator.proto.wire.NodeSurveyServiceGrpc;
import dev.stator.proto.wire.SurveyNodeRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks storage nodes what they know about their cluster. Calls block. Thread-safe. */
public final class NodeSurveyClient {
  private static final Duration GENERATION_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MAP_TIMEOUT = Duration.ofMinutes(2);

  private final Function<String, Channel> channels;

  public NodeSurveyClient(Function<String, Channel> channels) {
    this.channels = channels;
  }

  /**
   * @throws IOException if the node does not answer; the message is a clause
   */
  public NodeSurvey survey(String address) throws IOException {
    try {
      return NodeSurvey.decode(
          stub(address, SURVEY_TIMEOUT).surveyNode(SurveyNodeRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      throw failure(e);
    }
  }

  /**
   * @throws IOException if the node does not answer; the message is a clause
   */
  public ClusterImage cachedMap(String address) throws IOException {
    try {
      var map = new ImageAssembler();
      stub(address, MAP_TIMEOUT)
          .fetchCachedMap(SurveyNodeRequest.getDefaultInstance())
          .forEachRemaining(map::add);
      return map.image();
    } catch (StatusRuntimeException e) {
      throw failure(e);
    }
  }

  /**
   * Returns the generation in a node's map, or 0 if the node does not answer or is in another
   * cluster.
   */
  public long generation(String address, String clusterId) {
    try {
      var reply =
          stub(address, GENERATION_TIMEOUT).nodeGeneration(SurveyNodeRequest.getDefaultInstance());
      return reply.getClusterId().equals(clusterId) ? reply.getGeneration() : 0;
    } catch (StatusRuntimeException e) {
      return 0;
    }
  }

  /**
   * Returns the ID of the node that answers at an address. It is empty if that process has no ID
   * yet, and null if nothing answers or the node is still starting.
   */
  public @Nullable String nodeAt(String address) {
    try {
      var map =
          stub(address, IDENTITY_TIMEOUT).nodeGeneration(SurveyNodeRequest.getDefaultInstance());
      var report = status(address);
      if (report != null) {
        return report.nodeId();
      }
      return map.getClusterId().isEmpty() ? "" : null;
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  private @Nullable NodeReport status(String address) {
    try {
      return new NodeClient(channels.apply(address), IDENTITY_TIMEOUT).status();
    } catch (NodeUnreachableException e) {
      return null;
    }
  }

  private NodeSurveyServiceGrpc.NodeSurveyServiceBlockingStub stub(
      String address, Duration timeout) {
    return NodeSurveyServiceGrpc.newBlockingStub(channels.apply(address))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static IOException failure(StatusRuntimeException e) {
    var status = e.getStatus();
    String detail =
        status.getCause() == null ? status.getDescription() : status.getCause().getMessage();
    return new IOException(
        status.getCode() == Status.Code.UNIMPLEMENTED
            ? "runs an older release"
            : "does not answer (" + detail + ")",
        e);
  }
}
