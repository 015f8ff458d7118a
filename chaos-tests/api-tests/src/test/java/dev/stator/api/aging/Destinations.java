package dev.stator.api.aging;

import dev.stator.api.kinesis.Kinesalite;
import java.nio.file.Path;

/** Receives the changes of the tables: in files from a trigger, and in a Kinesis stream. */
final class Destinations {
  private static final String STREAM = "changes";

  private final Kinesalite kinesis;
  private final Path triggerFiles;
  private final String streamArn;

  Destinations(Kinesalite kinesis, Path triggerFiles) {
    this.kinesis = kinesis;
    this.triggerFiles = triggerFiles;
    this.streamArn = kinesis.createStream(STREAM);
  }

  void attach(AgingCluster cluster, String table) {
    cluster.run(
        "trigger", "add", table, "--file=" + triggerFiles.resolve(table), "--start=TRIM_HORIZON");
    cluster.call(
        "EnableKinesisStreamingDestination",
        "{`TableName`:`%s`,`StreamArn`:`%s`}",
        table,
        streamArn);
    cluster.await(
        "the Kinesis destination is active",
        () ->
            cluster
                .call("DescribeKinesisStreamingDestination", "{`TableName`:`%s`}", table)
                .findPath("DestinationStatus")
                .asText()
                .equals("ACTIVE"));
  }

  boolean haveChangesOf(String table) {
    var files = triggerFiles.resolve(table).toFile().listFiles(file -> file.length() > 0);
    return files != null && files.length > 0 && kinesis.hasChange(STREAM, table);
  }
}
