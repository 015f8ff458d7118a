package dev.stator.model.export;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** The names of one export's objects in its bucket, as DynamoDB lays them out. */
public record ExportLayout(String exportId, ExportSpec spec) {
  private static final int DATA_NAME_CHARS = 26;

  public String started() {
    return directory() + "_started";
  }

  public String summary() {
    return directory() + "manifest-summary.json";
  }

  public String summaryChecksum() {
    return directory() + "manifest-summary.md5";
  }

  public String fileList() {
    return directory() + "manifest-files.json";
  }

  public String fileListChecksum() {
    return directory() + "manifest-files.md5";
  }

  /**
   * Returns the name of a data file. It depends only on the export and the index, so a repeated
   * task replaces its own file. Incremental exports with one prefix share a directory.
   */
  public String dataFile(int index) {
    var name = UUID.nameUUIDFromBytes((exportId + "/" + index).getBytes(StandardCharsets.UTF_8));
    return (spec.period() == null ? directory() : root())
        + "data/"
        + name.toString().replace("-", "").substring(0, DATA_NAME_CHARS)
        + (spec.format() == ExportSpec.Format.ION ? ".ion.gz" : ".json.gz");
  }

  /** Returns the name of a later file of the part whose first file is {@code dataFile}. */
  public static String furtherFile(String dataFile, int number) {
    return furtherFilesPrefix(dataFile) + number + dataFile.substring(extensionStart(dataFile));
  }

  public static String furtherFilesPrefix(String dataFile) {
    return dataFile.substring(0, extensionStart(dataFile)) + "-";
  }

  private static int extensionStart(String dataFile) {
    return dataFile.indexOf('.', dataFile.lastIndexOf('/'));
  }

  private String directory() {
    return root() + exportId + "/";
  }

  private String root() {
    String prefix = spec.destination().prefix();
    return prefix + (prefix.isEmpty() || prefix.endsWith("/") ? "" : "/") + "AWSDynamoDB/";
  }
}
