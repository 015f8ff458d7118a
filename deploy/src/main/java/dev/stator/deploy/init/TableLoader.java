package dev.stator.deploy.init;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.data.files.ItemFiles;
import dev.stator.deploy.init.definition.TableSpec;
import dev.stator.deploy.init.document.InitException;
import dev.stator.model.throughput.TableLimits;
import java.util.function.Consumer;

/** Creates one table of a plan and writes its items. The methods throw {@link InitException}. */
final class TableLoader {
  private final InitPlan.Table table;
  private final TableSpec spec;
  private final TableCalls calls;
  private final boolean mayBeThrottled;

  TableLoader(InitApi api, InitPlan.Table table) {
    this.table = table;
    this.spec = table.spec();
    this.calls = new TableCalls(api, table.name());
    this.mayBeThrottled =
        api.enforcesCapacity()
            || spec.request()
                .path("Tags")
                .findValuesAsText("Key")
                .contains(TableLimits.ENFORCE_TAG);
  }

  boolean mayBeThrottled() {
    return mayBeThrottled;
  }

  private boolean liftsLimits() {
    return mayBeThrottled && !table.items().isEmpty();
  }

  /** Returns false if another table has taken the name. A retried request may find its own. */
  boolean create() throws InterruptedException {
    var request = spec.request().deepCopy();
    if (liftsLimits()) {
      request
          .putArray("Tags")
          .addObject()
          .put("Key", TableLimits.ENFORCE_TAG)
          .put("Value", "false");
    }
    try {
      if (calls.require("CreateTable", request, "ResourceInUseException").ok()) {
        return true;
      }
      calls.await("visible", TableCalls.TIMEOUT, found -> !found.isMissingNode());
      return calls.isUnused();
    } catch (InitException e) {
      throw spec.place().error(e.text());
    }
  }

  /** Gives the active table its items and remaining settings. Returns the number of rows. */
  long fill(JsonNode description, Consumer<String> status) throws InterruptedException {
    long count = sendItems(body -> calls.send("BatchWriteItem", body), status);
    if (liftsLimits()) {
      restoreTags(description.path("TableArn").asText());
    }
    tagStream(description);
    enableTimeToLive();
    calls.awaitActive();
    return count;
  }

  /** Reads the item files, and passes them on as BatchWriteItem requests. */
  long sendItems(ItemFiles.Sender sender, Consumer<String> status) throws InterruptedException {
    var problems = new Problems();
    long[] count = {0};
    for (var files : table.items()) {
      var progress = new ItemProgress("Loading " + files.path(), problems, _ -> {}, status);
      problems.collect(
          files.path(), () -> count[0] += files.write(spec.schema(), sender, progress));
      problems.throwIfAny();
    }
    return count[0];
  }

  private void restoreTags(String arn) throws InterruptedException {
    ObjectNode resource = spec.request().objectNode().put("ResourceArn", arn);
    var removal = resource.deepCopy();
    removal.putArray("TagKeys").add(TableLimits.ENFORCE_TAG);
    calls.require("UntagResource", removal);
    if (spec.request().has("Tags")) {
      calls.awaitActive();
      calls.require("TagResource", resource.set("Tags", spec.request().get("Tags")));
    }
  }

  private void tagStream(JsonNode description) throws InterruptedException {
    if (spec.streamTags() != null) {
      String arn = description.path("LatestStreamArn").asText();
      ObjectNode resource = spec.request().objectNode().put("ResourceArn", arn);
      calls.awaitActive();
      calls.require("TagResource", resource.set("Tags", spec.streamTags()));
    }
  }

  private void enableTimeToLive() throws InterruptedException {
    if (spec.timeToLiveAttribute() != null) {
      var request = calls.request();
      request
          .putObject("TimeToLiveSpecification")
          .put("Enabled", true)
          .put("AttributeName", spec.timeToLiveAttribute());
      calls.require("UpdateTimeToLive", request);
    }
  }
}
