package dev.stator.router.request.operation.tags;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.fault.StrictRule;
import dev.stator.proto.cluster.ChangedTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.definition.rules.TagRules;
import dev.stator.router.request.definition.update.TableInUseErrors;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.table.TableArn;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Edits the tags of a table or stream. After a concurrent change, the edit is applied again to the
 * new tags.
 */
final class TagEditor {
  private final Call call;
  private final ResourceArn resource;
  private final TableArn arn;

  TagEditor(Call call, ResourceArn resource, TableArn arn) {
    this.call = call;
    this.resource = resource;
    this.arn = arn;
  }

  Reply apply(Consumer<NavigableMap<String, String>> edit) {
    var table = call.tables().tagged(arn, resource.streamLabel(), call.nowMillis());
    while (table != null) {
      switch (table.status()) {
        case CREATING -> throw resource.absent();
        case DELETING -> {
          if (resource.streamLabel().isEmpty()) {
            throw TableInUseErrors.creatingOrDeleting(table);
          }
          return done(); // DynamoDB also accepts it, although it has no effect.
        }
        case ACTIVE, UPDATING -> {}
      }
      call.reauthorize(table, resource.streamLabel());
      var change = change(table, edit);
      if (change.definition().equals(table.definition())) {
        return done();
      }
      switch (call.services().changes().update(change)) {
        case TableChange.Accepted _ -> {
          beginLag(table);
          return done();
        }
        case TableChange.Changed(var now) -> table = now;
        case TableChange.InUse(var now) -> table = now;
        case TableChange.NotFound _ -> table = null;
        case TableChange.Exists(var other) -> throw new IllegalStateException(other.toString());
      }
    }
    throw resource.absent();
  }

  private void beginLag(TableRecord before) {
    if (call.context().isStrict(StrictRule.STALE_METADATA)) {
      var stream = resource.streamLabel();
      var tags = TableDefinitionCodec.current(before).tags(stream);
      call.delays().metadata().tagsChanged(before, stream, tags);
    }
  }

  private ChangedTable change(TableRecord table, Consumer<NavigableMap<String, String>> edit) {
    var before = TableDefinitionCodec.current(table);
    var stream = resource.streamLabel();
    var tags = new TreeMap<>(before.tags(stream));
    edit.accept(tags);
    TagRules.checkCount(tags.size());
    Predicate<String> readable = label -> call.tables().hasStream(table, label, call.nowMillis());
    var next = TableDefinitionCodec.pending(table);
    return ChangedTable.of(
        table,
        table.schema().derived(),
        before.withTags(stream, tags, readable),
        next == null ? null : next.withTags(stream, tags, readable),
        table.partitions());
  }

  private static Reply done() {
    return Reply.ok(new JsonOutput(64));
  }
}
