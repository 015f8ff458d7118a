package dev.stator.deploy.init.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.deploy.init.document.Place;
import dev.stator.model.table.TableSchema;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A valid definition of a table.
 *
 * @param logicalId the name of its resource in a template
 * @param aliases the names by which files and parameters can refer to it; the first has its stack
 * @param request the CreateTable request; not to be changed
 * @param schema serves only to check items
 * @param streamTags the Tags of a TagResource request for its stream; not to be changed
 * @param replicaRegions the other regions of this process that get a replica
 */
public record TableSpec(
    Place place,
    @Nullable String logicalId,
    List<String> aliases,
    ObjectNode request,
    TableSchema schema,
    @Nullable String timeToLiveAttribute,
    @Nullable JsonNode streamTags,
    List<String> replicaRegions) {
  public String name() {
    return schema.name();
  }

  boolean isSameResource(TableSpec other) {
    return logicalId != null
        && logicalId.equals(other.logicalId)
        && request.equals(other.request)
        && Objects.equals(timeToLiveAttribute, other.timeToLiveAttribute)
        && Objects.equals(streamTags, other.streamTags)
        && replicaRegions.equals(other.replicaRegions);
  }
}
