package dev.stator.deploy.init.document;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads YAML with anchors and merge keys. CloudFormation's short tags become their long forms, so
 * {@code !Sub x} is the map {@code Fn::Sub: x}. No objects are constructed from tags.
 */
public final class YamlDocument {
  private static final int DEPTH_MAX = 100;
  private static final char NO_BREAK_SPACE = 0xA0;
  private static final String NO_BREAK_SPACE_ERROR =
      "Invalid YAML: the line has a no-break space. Replace it with a space";

  private final Documents size = new Documents();
  private final Path file;

  private YamlDocument(Path file) {
    this.file = file;
  }

  /** Returns the documents of a file. */
  public static List<Node> read(Path file) throws IOException {
    var options = new LoaderOptions();
    options.setCodePointLimit(Documents.CHARS_MAX);
    options.setNestingDepthLimit(DEPTH_MAX);
    options.setMaxAliasesForCollections(Integer.MAX_VALUE); // The expanded size is limited instead.
    String text = text(file);
    if (text.startsWith("```")) {
      throw new Place(file, 1).error(Documents.CODE_FENCE);
    }
    var reader = new StreamReader(new StringReader(text));
    var document = new YamlDocument(file);
    var roots = new ArrayList<Node>();
    try {
      var composer = new Composer(new ParserImpl(reader, options), new Resolver(), options);
      while (composer.checkNode()) {
        roots.add(document.convert(composer.getNode(), 0));
      }
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark().getLine() + 1;
      var lines = text.lines().limit(line).toList();
      for (int i = Math.max(0, line - 2); i < lines.size(); i++) {
        if (lines.get(i).indexOf(NO_BREAK_SPACE) >= 0) {
          throw new Place(file, i + 1).error(NO_BREAK_SPACE_ERROR);
        }
      }
      var start = e.getContextMark();
      throw new Place(file, line)
          .error(
              "Invalid YAML: "
                  + e.getProblem()
                  + (start == null
                      ? ""
                      : ", %s from line %d".formatted(e.getContext(), start.getLine() + 1)));
    } catch (YAMLException e) {
      throw new Place(file, reader.getLine() + 1).error("Invalid YAML: " + e.getMessage());
    }
    return roots.stream().filter(Node::isPresent).toList();
  }

  /** Checks the characters first, because the parser reads ahead and cannot name their line. */
  private static String text(Path file) throws IOException {
    String text = Documents.text(file);
    int line = 0;
    for (var lines = text.lines().iterator(); lines.hasNext(); ) {
      line++;
      if (!lines.next().codePoints().allMatch(StreamReader::isPrintable)) {
        throw new Place(file, line)
            .error("The line has a control character or is not valid UTF-8. Save it as UTF-8");
      }
    }
    return text;
  }

  private Place place(org.yaml.snakeyaml.nodes.Node node) {
    return new Place(file, node.getStartMark().getLine() + 1);
  }

  private Node convert(org.yaml.snakeyaml.nodes.Node node, int depth) {
    var place = place(node);
    if (depth > DEPTH_MAX) {
      throw place.error("The value contains itself or is nested too deeply");
    }
    size.count(place, node instanceof ScalarNode scalar ? scalar.getValue() : "");
    var value =
        switch (node) {
          case MappingNode mapping -> map(mapping, depth);
          case SequenceNode sequence ->
              Node.of(
                  place,
                  sequence.getValue().stream().map(each -> convert(each, depth + 1)).toList());
          case ScalarNode scalar -> scalar(scalar);
          default -> throw place.error("Invalid YAML: unexpected " + node.getNodeId());
        };
    String tag = node.getTag().getValue();
    if (!tag.startsWith("!")) {
      return value;
    }
    String name = tag.substring(1);
    boolean bare = name.equals("Ref") || name.equals("Condition");
    return Node.of(place, Map.of(bare ? name : "Fn::" + name, value));
  }

  /** Scalars keep their spelling, so that a type N or an account 012345678901 stays what it is. */
  private Node scalar(ScalarNode scalar) {
    String text = scalar.getValue();
    if (scalar.getTag().equals(Tag.NULL)) {
      return Node.absent(place(scalar));
    }
    boolean trueOrFalse = scalar.getTag().equals(Tag.BOOL) && text.length() > "yes".length();
    return Node.of(place(scalar), trueOrFalse ? text.toLowerCase(Locale.ROOT) : text);
  }

  private Node map(MappingNode mapping, int depth) {
    var fields = new LinkedHashMap<String, Node>();
    var merged = new ArrayList<Node>();
    for (var entry : mapping.getValue()) {
      var key = entry.getKeyNode();
      var value = convert(entry.getValueNode(), depth + 1);
      if (key.getTag().equals(Tag.MERGE)) {
        merged.addAll(value.isList() ? value.list() : List.of(value));
      } else if (key instanceof ScalarNode scalar) {
        if (scalar.isPlain() && scalar.getValue().indexOf(NO_BREAK_SPACE) >= 0) {
          throw place(key).error(NO_BREAK_SPACE_ERROR);
        }
        var name = scalar(scalar).or(Node.of(place(key), scalar.getValue()));
        Documents.put(fields, size.count(place(key), name.text()), value.at(place(key)));
      } else {
        throw place(key).error("A name must be a single value. Put {{...}} in quotes");
      }
    }
    merged.forEach(other -> other.fields().forEach(fields::putIfAbsent));
    return Node.of(place(mapping), fields);
  }
}
