package dev.stator.deploy.init.definition;

import dev.stator.deploy.init.document.Documents;
import dev.stator.deploy.init.document.Node;
import dev.stator.deploy.init.document.Place;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Set;

/** The conventions of the templates that Amplify generates. */
final class AmplifyTables {
  /** Replaces the ID that AppSync assigns to an API, which is part of each model's table name. */
  static final String API_ID = "local";

  /** The properties of Gen 2 that only control a deployment. */
  static final Set<String> DEPLOYMENT_PROPERTIES =
      Set.of(
          "ServiceToken",
          "ServiceTimeout",
          "allowDestructiveGraphqlSchemaUpdates",
          "replaceTableUponGsiUpdate",
          "isImported");

  private AmplifyTables() {}

  /** Whether the resource is a table of Gen 2, whose properties start with a lowercase letter. */
  static boolean isCustomTable(Node resource) {
    return resource.get("Type").text().endsWith("AmplifyDynamoDBTable");
  }

  /** Returns the value of a parameter in a model's template that is read without its parent. */
  static Node defaultArgument(String name, Place place) {
    if (name.matches("GetAttGraphQLAPIApiId|referenceto.*GraphQLAPI\\p{XDigit}{8}ApiId")) {
      return Node.of(place, API_ID);
    }
    return name.startsWith("referencetotransformerrootstackenv")
        ? Node.of(place, "NONE")
        : Node.absent(place);
  }

  static String cloudFormationName(String name) {
    int length = name.startsWith("sse") || name.startsWith("kms") ? 3 : Math.min(1, name.length());
    return name.substring(0, length).toUpperCase(Locale.ROOT) + name.substring(length);
  }

  static Node withCloudFormationNames(Node value) {
    if (value.isList()) {
      return value.mapElements(AmplifyTables::withCloudFormationNames);
    }
    if (!value.isMap()) {
      return value;
    }
    var fields = new LinkedHashMap<String, Node>();
    value
        .fields()
        .forEach((name, field) ->
            Documents.put(fields, cloudFormationName(name), withCloudFormationNames(field)));
    return Node.of(value.place(), fields);
  }
}
