package dev.stator.archive.text.json;

import static dev.stator.archive.text.GroupedNotices.list;
import static dev.stator.archive.text.ItemBuilder.quote;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.archive.text.GroupedNotices;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.ReadOptions;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.RowReader;
import dev.stator.archive.text.TextInput;
import dev.stator.archive.text.TextSample;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.KeyAttribute;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the items of one table of a NoSQL Workbench model, including those of its facets. */
final class WorkbenchSource extends RowReader {
  static final String ONLY_ITEMS = "Only the items of the NoSQL Workbench table ";

  private final JsonParser json;
  private final ItemBuilder item = new ItemBuilder();
  private final GroupedNotices notices = new GroupedNotices();
  private final WorkbenchItemReader values = new WorkbenchItemReader(item, notices);
  private final ReadOptions options;

  /** The position of the chosen table in the model. */
  private final int chosen;

  private final String table;
  private int current = -1;
  private boolean inItems;

  private WorkbenchSource(TextInput text, int chosen, String table, ReadOptions options)
      throws IOException {
    super(text.input());
    this.json = JsonFactories.EDITED_ITEMS.createParser(new ByteOrderMarkFilter(text));
    this.chosen = chosen;
    this.table = table;
    this.options = options;
  }

  static ItemSource open(TextInput text, TextSample sample, ReadOptions options)
      throws IOException {
    List<WorkbenchModel.Table> tables;
    try (var whole = sample.wholeFile()) {
      tables = WorkbenchModel.read(whole).tables();
    }
    if (tables.isEmpty()) {
      throw new MalformedFileException("The NoSQL Workbench model has no tables");
    }
    var names = tables.stream().map(WorkbenchModel.Table::name).toList();
    String named = SourceTables.named(names, options);
    String name = named != null ? named : SourceTables.only(names);
    int chosen = names.indexOf(name);
    if (chosen != names.lastIndexOf(name)) {
      throw MalformedFileException.ambiguous(
          "The NoSQL Workbench model has the table " + quote(name) + " twice. Remove one of them");
    }
    reportUnused(tables.get(chosen), names, options);
    return new WorkbenchSource(text, chosen, named != null ? options.table() : name, options);
  }

  private static void reportUnused(
      WorkbenchModel.Table table, List<String> names, ReadOptions options) {
    var others = names.stream().filter(name -> !name.equals(table.name())).toList();
    options
        .notices()
        .accept(
            ONLY_ITEMS
                + "%s are imported, not its %s.%s"
                    .formatted(
                        quote(table.name()),
                        table.hasIndexes() ? "indexes or settings" : "settings",
                        others.isEmpty() ? "" : " Skipped tables: " + list(others) + "."));
    var keyNames = options.keys().stream().map(KeyAttribute::name).toList();
    if (!table.keyNames().isEmpty() && !table.keyNames().equals(keyNames)) {
      options
          .notices()
          .accept(
              "The model's key is %s, but the table's key is %s."
                  .formatted(list(table.keyNames()), list(keyNames)));
    }
    options.reportUnused(options.typeFlags(), "a NoSQL Workbench model states its types");
  }

  @Override
  public String table() {
    return table;
  }

  @Override
  protected long line() {
    return json.currentLocation().getLineNr();
  }

  @Override
  protected @Nullable Row read() throws IOException {
    try {
      for (var token = json.nextToken(); token != null; token = json.nextToken()) {
        if (inItems && token != JsonToken.END_ARRAY) {
          return row();
        }
        inItems = WorkbenchModel.isItems(json);
        if (WorkbenchModel.isTable(json) && ++current != chosen) {
          json.skipChildren();
        }
      }
      return null;
    } catch (JsonProcessingException e) {
      throw malformed(e, JsonItemReader.describe(e));
    }
  }

  @Override
  protected void reportNotices() {
    notices.report(options.notices());
  }

  private Row row() throws IOException {
    long line = json.currentTokenLocation().getLineNr();
    int outerDepth = JsonItemReader.outerDepth(json);
    try {
      return new Row.Item(line, values.item(json));
    } catch (RequestException e) {
      JsonItemReader.skipTo(json, outerDepth);
      return item.reject(line, e);
    }
  }
}
