package dev.stator.chaos.fuzz.growth;

import dev.stator.router.request.dispatch.Catalogue;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.request.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Grows every member of the JSON APIs, at any depth. The members come from the API models. */
final class ApiRequests {
  private static final Set<String> KEYS = Set.of("Key", "Keys", "ExclusiveStartKey");

  private final Samples samples;

  private ApiRequests(String operation) {
    samples = new Samples(table(operation));
  }

  /** Only operations on items use the table that has items, so that no other one can change it. */
  private static String table(String operation) {
    if (operation.matches("CreateTable|ImportTable")) {
      return "Created";
    }
    if (operation.equals("SearchVectors")) {
      return "Vectors";
    }
    return operation.matches(".*Item|Transact.*|Query|Scan") ? "Items" : "Settings";
  }

  static List<GrowingRequest> all() {
    var all = new ArrayList<GrowingRequest>();
    var targets = Catalogue.allTargets();
    for (var model : List.of(ApiModel.load(), ApiModel.loadStator())) {
      for (var name : model.operations()) {
        var target =
            targets.stream()
                .filter(each -> each.matches("(DynamoDB.*|Stator)\\." + name))
                .findFirst();
        Function<String, Request> request =
            target.isPresent()
                ? json -> new Request.Api(target.get(), json)
                : json -> new Request.Console("aws/console/" + name, json);
        all.addAll(new ApiRequests(name).of(name, model.input(name), request));
      }
    }
    var scaling = ApiModel.loadAutoScaling();
    for (var name : scaling.operations()) {
      Function<String, Request> request =
          json -> new Request.Api("AnyScaleFrontendService." + name, json);
      all.addAll(new ApiRequests(name).of("AutoScaling." + name, scaling.input(name), request));
    }
    return all;
  }

  private List<GrowingRequest> of(
      String operation, Shape.Structure input, Function<String, Request> request) {
    var growths = new ArrayList<>(members(input));
    var sample = samples.value("", input, 0);
    var rest = sample.equals("{}") ? "}" : "," + sample.substring(1);
    for (var entries : JsonGrowths.entries("", "1")) {
      growths.add(entries.prefixed("unknown:").map(json -> "{" + json + rest));
    }
    growths.add(JsonGrowths.wrongType().prefixed("unknown:").map(v -> "{\"a\":" + v + rest));
    return growths.stream().map(growth -> growth.in(operation, request)).toList();
  }

  private List<Growth> members(Shape.Structure structure) {
    var growths = new ArrayList<Growth>();
    for (var member : structure.members()) {
      var name = member.name();
      for (var value : values(name, member.shape())) {
        growths.add(value.prefixed(name).map(json -> samples.objectWith(structure, name, json)));
      }
    }
    return growths;
  }

  /** Returns the values of a member. Each name continues the path that ends with the member. */
  private List<Growth> values(String name, Shape shape) {
    return switch (shape) {
      case Shape.Text text when text.values() == null ->
          prefixed(":", texts(name, samples.text(name, text, 0)));
      case Shape.Text _, Shape.Blob _ ->
          List.of(new Growth(":letters", size -> Json.quote(size.letters())));
      case Shape.Numeric _ -> List.of(JsonGrowths.number().prefixed(":"));
      case Shape.Flag _ -> List.of(JsonGrowths.wrongType().prefixed(":"));
      case Shape.AttributeValue _ -> prefixed(":", JsonGrowths.attributeValues());
      case Shape.Item _ -> prefixed(":", JsonGrowths.items(KEYS.contains(name)));
      case Shape.Sequence list -> sequence(name, list.element());
      case Shape.Dictionary map -> dictionary(name, map.value());
      case Shape.Structure structure -> {
        var growths = prefixed(".", members(structure));
        growths.add(JsonGrowths.wrongType().prefixed(":"));
        yield growths;
      }
    };
  }

  /** Returns the JSON strings for a member. */
  static List<Growth> texts(String name, String sample) {
    var texts = new ArrayList<>(JsonGrowths.texts(sample));
    texts.addAll(LanguageGrowths.of(name));
    return texts.stream().map(text -> text.map(Json::quote)).toList();
  }

  private List<Growth> sequence(String name, Shape element) {
    var growths = prefixed(":", JsonGrowths.lists(i -> samples.value(name, element, i)));
    for (var value : values(name, element)) {
      growths.add(value.prefixed("[]").map(json -> "[" + json + "]"));
    }
    return growths;
  }

  private List<Growth> dictionary(String name, Shape value) {
    var key = samples.key(name);
    var growths = new ArrayList<Growth>();
    for (var entries : JsonGrowths.entries(key, samples.value(name, value, 0))) {
      growths.add(entries.prefixed(":").map(json -> "{" + json + "}"));
    }
    growths.add(
        new Growth(
            ":empty-values", size -> "{" + size.join(",", i -> Json.member(key + i, "{}")) + "}"));
    growths.add(new Growth(":long-name-and-elements", size -> longEntry(name, value, size)));
    for (var each : values(name, value)) {
      growths.add(each.prefixed("[]").map(json -> "{" + Json.member(key, json) + "}"));
    }
    return growths;
  }

  /** Returns a map with one entry, whose key and value both grow. */
  private String longEntry(String name, Shape value, Size size) {
    var growths = values(name, value);
    var grown =
        growths.stream()
            .filter(each -> each.name().matches("(\\.Keys|\\.AttributeValueList)?:elements"))
            .findFirst()
            .orElse(growths.getFirst());
    return "{" + Json.member(size.divide(16).letters(), grown.at(size)) + "}";
  }

  private static List<Growth> prefixed(String prefix, List<Growth> growths) {
    return new ArrayList<>(growths.stream().map(growth -> growth.prefixed(prefix)).toList());
  }
}
