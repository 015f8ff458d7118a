package dev.stator.archive.text.format;

import static dev.stator.archive.text.format.Samples.assertRows;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.text.MalformedFileException;
import dev.stator.model.item.ValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON files that name their tables, and options that a file does not use. */
class JsonTablesTest {
  private static final String MODEL =
      """
      {'ModelName':'Shop','ModelMetadata':{'Author':''},'DataModel':[
       {'TableName':'Users','TableData':[{'id':{'S':'user'}}]},
       {'TableData':[{'id':{'S':'a'},'TableData':{'L':[]}},
        {'id':{'X':'bad'}}],
        'TableFacets':[{'FacetName':'Empty'},{'FacetName':'Open','TableData':[{'id':{'S':'b'}}]}],
        'KeyAttributes':{'PartitionKey':{'AttributeName':'id','AttributeType':'S'},
         'SortKey':{'AttributeName':'day','AttributeType':'S'}},
        'GlobalSecondaryIndexes':[{'IndexName':'byDay'}],
        'TableName':'Orders'}]}
      """;

  /** Longer than the sample from which a layout is detected. */
  private static final String PADDING = " ".repeat(1 << 20);

  private final FileReading files = new FileReading();

  private static String put(String id) {
    return "{'PutRequest':{'Item':{'id':{'S':'" + id + "'}}}}";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'Users':[USER],'Orders':[ORDER]}",
        "{'Orders':[ORDER],'Users':[USER]}",
        "{'Users':[USER],'orders':[ORDER]}",
        "{'Users':[USER]}\n{'Orders':[ORDER]}\n",
        "[{'Users':[USER]},{'Orders':[ORDER]}]",
        "{'RequestItems':{'Users':[USER],'Orders':[ORDER]}}",
        "{'Users':[USER],'arn:aws:dynamodb:us-east-1:000000000000:table/Orders':[ORDER]}",
        "{'Responses':{'Users':[{'id':{'S':'user'}}],'Orders':[{'id':{'S':'order'}}]}}",
        "{'Users':[{'id':'user'}],'Orders':[{'id':'order'}]}"
      })
  void onlyTheNamedTableIsRead(String template) throws IOException {
    String file = template.replace("USER", put("user")).replace("ORDER", put("order"));

    for (String text : List.of(file, file.replaceFirst("]", PADDING + "]"))) {
      assertRows(files.open(text), "{'id':{'S':'order'}}");
      files.assertNotices("Skipped beside the array of rows: 'Users'.");
    }
    files.sourceTable = "Users";
    assertRows(files.open(file), "{'id':{'S':'user'}}");
  }

  @Test
  void severalOtherTablesAreRefused(@TempDir Path directory) throws IOException {
    String file = "{'A':[" + put("a") + PADDING + "],'B':[{'DeleteRequest':{'Key':{}}}]}";
    var path = Files.write(directory.resolve("batch.json"), FileReading.bytes(file));

    files.assertAmbiguous(file, "rows for 'A', 'B'. Choose one with --source-table");
    assertTrue(
        assertThrows(
                MalformedFileException.class,
                () -> LocalFiles.open(Files.newInputStream(path), path, null, files.options()))
            .isAmbiguous());
    files.assertAmbiguous("{'a':[{'id':'1'}],'b':[{'id':'2'}]}", "rows for 'a', 'b'");
    files.sourceTable = "C";
    files.assertAmbiguous(file, "no table 'C', which --source-table names. It has 'A', 'B'");
    files.sourceTable = "B";
    assertRows(files.open(file), "1: A DeleteRequest cannot be imported");
  }

  @Test
  void aTableNamedItemsIsNotTakenForAScan(@TempDir Path directory) throws IOException {
    String batch = "{'Items':[" + put("item") + PADDING + "],'Orders':[" + put("order") + "]}";
    String arrays = "{'Items':[{'id':'item'}" + PADDING + "],'Orders':[{'id':'order'}]}";
    var path = Files.write(directory.resolve("shop.json"), FileReading.bytes(arrays));

    assertRows(files.open(batch), "'order'");
    assertRows(LocalFiles.open(Files.newInputStream(path), path, null, files.options()), "'order'");
  }

  @Test
  void theOnlyTableIsReadUnderAnyName() throws IOException {
    assertRows(files.open("{'RequestItems':{'Old':[" + put("a") + PADDING + "]}}"), "'a'");
    files.assertNotices("the table 'Old' are imported into Orders");
  }

  @Test
  void theNamedTableIsNotReplacedByOneThatHasTheKey() throws IOException {
    assertRows(files.open("{'Users':[" + put("user") + "],'Orders':[]}"));
    assertRows(files.open("{'Users':[{'id':'user'}],'Orders':[{'no':'1'}]}"), "{'no':{'S':'1'}}");
  }

  @Test
  void aWorkbenchModelGivesTheItemsOfOneTableAndItsFacets() throws IOException {
    for (String model : List.of(MODEL, MODEL.replaceFirst("]", PADDING + "]"))) {
      assertRows(
          files.open(model),
          "{'id':{'S':'a'},'TableData':{'L':[]}}",
          "4: Supplied AttributeValue has the unknown datatype",
          "{'id':{'S':'b'}}");
      files.assertNotices(
          "table 'Orders' are imported, not its indexes or settings. Skipped tables: 'Users'.",
          "key is 'id', 'day', but the table");
    }
    files.sourceTable = "Users";
    assertRows(files.open(MODEL), "{'id':{'S':'user'}}");
  }

  @Test
  void aWorkbenchMapOrListCanLackTypesOrRepeatItsOwn() throws IOException {
    assertRows(
        files.open(
            """
            {'ModelName':'Shop','DataModel':[{'TableName':'Orders','TableData':[
             {'plain':{'M':{'S':0.12345678901234567890123,'in':{'on':true}}}},
             {'list':{'L':['a',null]}},
             {'twice':{'M':{'M':{'size':{'N':'5'}}}}},
             {'mixed':{'M':{'a':{'N':'5'},'b':1}}},
             {'wrong':{'M':{'a':{'N':5}}}},
             {'typed':{'M':{'M':{'N':'5'}}}}]}]}
            """),
        "{'M':{'S':{'N':'0.12345678901234567890123'},'in':{'M':{'on':{'BOOL':true}}}}}",
        "{'L':[{'S':'a'},{'NULL':true}]}",
        "{'twice':{'M':{'size':{'N':'5'}}}}",
        "5: Expected a typed value",
        "6: Expected a string",
        "{'typed':{'M':{'M':{'N':'5'}}}}");
    files.assertNotices("Only the items", "plain JSON: 'plain', 'list'.", "ignored: 'twice'.");
  }

  @Test
  void anAmbiguousOrDamagedWorkbenchModelGivesNoRow() {
    files.assertAmbiguous(MODEL.replace("Orders", "Carts"), "rows for 'Users', 'Carts'");
    files.assertAmbiguous(MODEL.replace("Users", "Orders"), "'Orders' twice");
    var error =
        assertThrows(MalformedFileException.class, () -> files.open(MODEL.replace("'}]}\n", "'")));
    assertTrue(error.reason().contains("damaged on line 9"), error.reason());
  }

  @Test
  void optionsThatAFileDoesNotUseAreNamed() throws IOException {
    files.types = Map.of("prise", ValueType.N);
    files.quoted = false;
    assertRows(files.open("{'id':'a','price':'1'}"), "'price':{'S':'1'}");
    files.assertNotices("--quotes has no effect", "No row has 'prise', which --type names");

    files.quoted = null;
    files.sourceTable = "Users";
    files.encoding = ISO_8859_1;
    assertRows(files.open("\uFEFF{id:'a'}"), "'a'");
    files.assertNotices("--encoding has no", "--type has no", "--source-table has no");
  }
}
