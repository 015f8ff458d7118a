package dev.stator.api.webidentity;

import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** An application whose SDK takes its endpoints and credentials from the environment. */
final class SdkApplication {
  private SdkApplication() {}

  static void main() {
    try (var client = DynamoDbClient.create()) {
      System.out.println("Tables: " + client.listTables().tableNames());
    }
  }
}
