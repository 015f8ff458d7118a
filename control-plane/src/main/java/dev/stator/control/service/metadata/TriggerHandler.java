package dev.stator.control.service.metadata;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.AddTrigger;
import dev.stator.control.core.metadata.MetadataCommand.PauseTrigger;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTrigger;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.routers.trigger.TriggerAssignor;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.RecentReplies;
import dev.stator.control.service.Responder;
import dev.stator.coordination.filter.EventPattern;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.HeldTriggers;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.proto.trigger.TriggerCodec;
import dev.stator.proto.wire.AddTriggerRequest;
import dev.stator.proto.wire.ChangeTriggerRequest;
import dev.stator.proto.wire.RunTriggersReply;
import dev.stator.proto.wire.RunTriggersRequest;
import dev.stator.proto.wire.TriggerReply;
import dev.stator.proto.wire.TriggersReply;
import dev.stator.runtime.grpc.RpcCaller;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.StoredSecret;
import io.grpc.Status;
import java.util.List;
import java.util.UUID;

/** Handles trigger RPCs on the leader: operators' changes and routers' polls. */
final class TriggerHandler {
  private final Leadership leadership;
  private final TriggerAssignor assignor;
  private final MetadataLimits limits;
  private final MapHistory history;
  private final Security security;
  private final RecentReplies<RunTriggersReply> polls = new RecentReplies<>();

  TriggerHandler(
      Leadership leadership,
      TriggerAssignor assignor,
      MetadataLimits limits,
      MapHistory history,
      Security security) {
    this.history = history;
    this.security = security;
    this.leadership = leadership;
    this.assignor = assignor;
    this.limits = limits;
  }

  TriggerReply add(AddTriggerRequest request) throws InterruptedException {
    var requestId = Bytes.wrap(request.getRequestId().toByteArray());
    var spec = TriggerCodec.decodeNew(request.getSpec());
    // Stored filters are not validated again, so a new syntax cannot make the metadata unreadable.
    spec.options().filters().forEach(EventPattern::parse);
    requireAllowedTarget(spec);
    if (!spec.creator().isEmpty()
        && history.latest().clusterVersion() < TriggerSpec.CREATOR_SINCE_VERSION) {
      throw Responder.refused(
          "A trigger of a user or role needs cluster version 6. Run 'stator upgrade finalize' first.");
    }
    if (!limits.hasRoomFor(requestId, spec)) {
      throw Responder.refused(
          "The filters and settings of all triggers are limited to %d MiB. Remove a trigger first."
              .formatted(MetadataLimits.TRIGGER_BYTES_MAX >> 20));
    }
    return request.getAuthorization().isEmpty()
        ? propose(requestId, new AddTrigger(spec))
        : addWithHeader(requestId, spec, new AuthorizationValue(request.getAuthorization()));
  }

  /** Routers add triggers for console users, who must not get access to a router's machine. */
  private static void requireAllowedTarget(TriggerSpec spec) {
    var role = RpcCaller.role();
    if (spec.local() && role != null && role != ProcessRole.ADMIN) {
      throw Status.PERMISSION_DENIED
          .withDescription(
              "A trigger with a command, files or dead letters needs the admin certificate.")
          .asRuntimeException();
    }
  }

  /** Stores the header first. Its key comes from the request ID, so a retry uses the same one. */
  private TriggerReply addWithHeader(Bytes requestId, TriggerSpec spec, AuthorizationValue header)
      throws InterruptedException {
    if (!(spec.target() instanceof TriggerTarget.Http http) || requestId.isEmpty()) {
      throw Responder.refused("An authorization header needs an HTTP trigger and a request ID.");
    }
    PropertyHandler.requireSupported(history);
    String key = AuthorizationValue.PROPERTY_PREFIX + UUID.nameUUIDFromBytes(requestId.toArray());
    change(PropertyChange.put(key, StoredSecret.encode(security, key, header.text())));
    var add = new AddTrigger(spec.withTarget(new TriggerTarget.Http(http.url(), key)));
    var result = leadership.propose(ANY_TERM, requestId, add);
    // A retry gets its original result even if the trigger has been removed since.
    if (!(result instanceof MetadataResult.Trigger(var added) && assignor.exists(added))) {
      change(PropertyChange.remove(key));
    }
    return reply(result);
  }

  private void change(PropertyChange change) throws InterruptedException {
    var result =
        leadership.propose(
            ANY_TERM, Bytes.EMPTY, new MetadataCommand.ChangeProperties(List.of(change)));
    var _ = Responder.expect(MetadataResult.Done.class, result);
  }

  TriggerReply change(ChangeTriggerRequest request) throws InterruptedException {
    long id = request.getTriggerId();
    MetadataCommand command =
        switch (request.getChange()) {
          case PAUSE -> new PauseTrigger(id, true);
          case RESUME -> new PauseTrigger(id, false);
          case REMOVE -> new RemoveTrigger(id);
          case UNRECOGNIZED -> throw Responder.refused("This trigger action is not supported.");
        };
    return propose(Bytes.wrap(request.getRequestId().toByteArray()), command);
  }

  TriggersReply list() throws InterruptedException {
    var triggers = assignor.list().stream().map(ShownTrigger::encode).toList();
    return TriggersReply.newBuilder().addAllTriggers(triggers).build();
  }

  /** Repeating a reply is safe, because the router counts its leases from its first attempt. */
  RunTriggersReply run(RunTriggersRequest request) throws Exception {
    return polls.once(
        request.getRequestId(), () -> assignor.run(HeldTriggers.decode(request)).encode());
  }

  private TriggerReply propose(Bytes requestId, MetadataCommand command)
      throws InterruptedException {
    return reply(leadership.propose(ANY_TERM, requestId, command));
  }

  private static TriggerReply reply(MetadataResult result) {
    var trigger = Responder.expect(MetadataResult.Trigger.class, result).trigger();
    return TriggerReply.newBuilder().setTrigger(TriggerCodec.encode(trigger)).build();
  }
}
