package dev.stator.api.console.table;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromB;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromBool;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromBs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromL;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromM;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNul;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromSs;

import dev.stator.api.console.ConsoleCluster;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.api.harness.Tables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Downloads items in the browser, and loads the files with {@code stator import}. */
@InBrowser
class DownloadConsoleTest {
  private static final String DIGITS = "12345678901234567890123456789012345678";

  @Test
  void theDefaultFormatAndCsvImportToTheSameItems(
      ConsolePage console, Tables tables, ConsoleCluster cluster, @TempDir Path directory) {
    var table = tables.create("pk:S", "sk:N");
    items().forEach(item -> cluster.dynamo().putItem(put -> put.tableName(table).item(item)));
    console.open("#/tables/" + table + "/items?consistent=1");

    for (boolean csv : List.of(false, true)) {
      console.button("Download").click();
      assertThat(console.dialog()).containsText("It does not keep all types");
      if (csv) {
        console.field("CSV").check();
      }
      var download =
          console.page().waitForDownload(() -> console.dialog().locator("[type=submit]").click());
      var file = directory.resolve(download.suggestedFilename());
      download.saveAs(file);

      var copy = tables.create("pk:S", "sk:N");
      var result = cluster.stator("import", copy, file.toString());
      assertEquals(0, result.exitCode(), result.output());
      var imported = cluster.dynamo().scan(scan -> scan.tableName(copy).consistentRead(true));
      assertEquals(items().size(), imported.count());
      for (int i = 0; i < imported.count(); i++) {
        assertEquals(items().get(i), imported.items().get(i), file.toString());
      }
    }
  }

  /** Every value occurs under every name, and also inside a list and a map. */
  private static List<Map<String, AttributeValue>> items() {
    var names =
        List.of(
            "$binary", "$map", "Item", "S", "__proto__", "a (S)", " a ", "=a", "'", "a,\"\r\nb");
    var items = new ArrayList<Map<String, AttributeValue>>();
    for (var value : values()) {
      var item = new HashMap<String, AttributeValue>();
      names.forEach(name -> item.put(name, value));
      item.put("nested", fromL(List.of(value, fromM(Map.of("$binary", value)))));
      item.put("pk", fromS("007"));
      item.put("sk", fromN(Integer.toString(items.size())));
      items.add(item);
    }
    return items;
  }

  private static List<AttributeValue> values() {
    var bytes = SdkBytes.fromByteArray(new byte[] {-5, 0, 1});
    var noBytes = SdkBytes.fromByteArray(new byte[0]);
    var texts =
        Stream.of(
            "", " ", "null", "007", "=1+1", "'a", "a\r\nb\rc\n", "\0", "\u2028😀;\t|\",", "{}");
    var others =
        Stream.of(
            fromN(DIGITS),
            fromN("-0." + DIGITS),
            fromN("1" + "0".repeat(125)),
            fromB(bytes),
            fromB(noBytes),
            fromBool(false),
            fromNul(true),
            fromSs(List.of("", "a\"")),
            fromNs(List.of(DIGITS)),
            fromBs(List.of(noBytes, bytes)),
            fromL(List.of()),
            fromM(Map.of()),
            fromM(Map.of("S", fromS("a"))));
    return Stream.concat(texts.map(AttributeValue::fromS), others).toList();
  }
}
