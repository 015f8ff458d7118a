package dev.stator.proto.json;

import static dev.stator.proto.json.JsonFactories.limits;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.stator.model.Bytes;
import java.io.IOException;

/**
 * The shared mappers. Callers must not reconfigure them.
 *
 * <p>The first mapper of a process loads hundreds of classes, so each is built on its first use.
 * Code that runs at start-up or for item requests uses {@link JsonFactories} instead.
 */
public final class JsonMappers {
  private JsonMappers() {}

  /** Has Jackson's defaults. */
  public static ObjectMapper standard() {
    return Standard.MAPPER;
  }

  /** Accepts attribute names, which have up to 64 KB: more than Jackson allows by default. */
  public static ObjectMapper items() {
    return Items.MAPPER;
  }

  /** Reads trigger filters. The number formats are lenient because earlier releases were. */
  public static ObjectMapper filters() {
    return Filters.MAPPER;
  }

  /**
   * Converts stored records. Only record components are written, {@link Bytes} as Base64. Unknown
   * fields are ignored, so that a later release can add some.
   */
  public static ObjectMapper records() {
    return Records.MAPPER;
  }

  private static final class Standard {
    static final ObjectMapper MAPPER = new ObjectMapper(JsonFactories.builder().build());
  }

  private static final class Items {
    static final ObjectMapper MAPPER =
        new ObjectMapper(
            JsonFactories.builder()
                .streamReadConstraints(limits().maxNameLength(1 << 20).build())
                .build());
  }

  private static final class Filters {
    static final ObjectMapper MAPPER =
        new ObjectMapper(
                JsonFactories.builder()
                    .streamReadConstraints(limits().maxNestingDepth(200).build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(
                        JsonReadFeature.ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS,
                        JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS,
                        JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS,
                        JsonReadFeature.ALLOW_TRAILING_DECIMAL_POINT_FOR_NUMBERS)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  private static final class Records {
    static final ObjectMapper MAPPER =
        JsonMapper.builder(JsonFactories.builder().build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .addModule(
                new SimpleModule()
                    .addSerializer(Bytes.class, new BytesWriter())
                    .addDeserializer(Bytes.class, new BytesReader()))
            .build();
  }

  private static final class BytesWriter extends JsonSerializer<Bytes> {
    @Override
    public void serialize(Bytes value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeBinary(value.array(), value.arrayOffset(), value.length());
    }
  }

  private static final class BytesReader extends JsonDeserializer<Bytes> {
    @Override
    public Bytes deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return Bytes.wrap(in.getBinaryValue());
    }
  }
}
