package dev.stator.router.dax.method;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.router.dax.attributes.AttributeList;
import dev.stator.router.dax.cbor.CborWriter;
import dev.stator.router.dax.discovery.DaxNode;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.access.PlanAuthorizer;

/** The methods with which clients find routers, key schemas and attribute lists. */
final class MetadataMethods {
  /** Clients send writes to leaders, and every router accepts writes. */
  private static final int ROLE_LEADER = 1;

  private MetadataMethods() {}

  static DaxReply endpoints(DaxCall call) {
    var nodes = call.nodes().get();
    return DaxReply.of(out -> out.array(nodes, node -> endpoint(out, node)));
  }

  private static void endpoint(CborWriter out, DaxNode node) {
    var address = node.address();
    out.beginMap(7);
    out.key(0).integer(Integer.toUnsignedLong(address.hashCode())); // node ID
    out.key(1).text(address.getAddress().getHostAddress());
    out.key(2).bytes(Bytes.wrap(address.getAddress().getAddress()));
    out.key(3).integer(address.getPort());
    out.key(4).integer(ROLE_LEADER);
    out.key(5).text(node.zone());
    out.key(6).integer(1); // the leader's session, which never changes
    out.endMap();
  }

  /** Arguments: the table's name. */
  static DaxReply defineKeySchema(DaxCall call) {
    var name = call.arguments().bytes().utf8();
    call.validate(call.request("GetItem").set("TableName", name).set("Key", Items.EMPTY));
    var arn = TableArn.ofItems(call.context().principal(), name);
    var table = call.services().tables().find(arn);
    new PlanAuthorizer(call.services().authorizer())
        .authorizeKeySchema(call.context().access(), arn, table);
    var keys = Tables.requireUsable(table).schema().keys();
    return DaxReply.of(out -> {
      out.beginMap(keys.size());
      keys.forEach(key -> out.key(key.name()).text(key.type().name()));
      out.endMap();
    });
  }

  /**
   * Arguments: the names. An empty name is reported by the write that uses the list. A new list can
   * evict the lists of other clients, so only writers may define one.
   */
  static DaxReply defineAttributeListId(DaxCall call) {
    var caller = call.context().principal();
    var tables = call.services().properties().image().tables();
    new PlanAuthorizer(call.services().authorizer())
        .authorizeAttributeList(
            call.context().access(), tables.after(caller.account(), caller.region(), ""));
    var in = call.arguments();
    var names = new AttributeList.Builder();
    long itemBytes = 0;
    in.beginArray();
    while (in.hasNext()) {
      var name = in.text();
      if (!name.isEmpty()) {
        AttributeNames.check(name);
      }
      var utf8 = Bytes.utf8(name);
      itemBytes += Math.max(1, utf8.length());
      if (itemBytes > Limits.ITEM_BYTES_MAX) {
        throw RequestException.validation(ItemWriter.TOO_LARGE);
      }
      names.add(utf8);
    }
    long id = call.lists().define(names);
    return DaxReply.of(out -> out.integer(id));
  }

  /** Arguments: the list's ID. */
  static DaxReply defineAttributeList(DaxCall call) {
    var list = call.lists().require(call.arguments().integer());
    return DaxReply.of(out -> out.array(list.names(), out::utf8));
  }
}
