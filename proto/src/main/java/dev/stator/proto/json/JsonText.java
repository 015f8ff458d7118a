package dev.stator.proto.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/** Collects the output of a JSON generator as text. */
public final class JsonText {
  /** Writes one value, or the members of an object. */
  public interface Content {
    void writeTo(JsonGenerator out) throws IOException;
  }

  private JsonText() {}

  /** Returns an object without whitespace. */
  public static String object(Content members) {
    return compact(out -> {
      out.writeStartObject();
      members.writeTo(out);
      out.writeEndObject();
    });
  }

  /** Returns a value with indentation and a final newline, as commands print it. */
  public static String indented(Content value) {
    return compact(out -> value.writeTo(out.useDefaultPrettyPrinter())) + "\n";
  }

  /** Prints what {@link #indented} returns, without holding it in memory. */
  public static void print(PrintStream stream, Content value) {
    try (var out =
        JsonFactories.STANDARD.createGenerator(new OutputStreamWriter(stream, stream.charset()))) {
      value.writeTo(out.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET).useDefaultPrettyPrinter());
      out.writeRaw('\n');
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a value without whitespace. */
  public static String compact(Content value) {
    return compact(JsonFactories.STANDARD, value);
  }

  public static String compact(JsonFactory factory, Content value) {
    var text = new StringWriter();
    try (var out = factory.createGenerator(text)) {
      value.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
