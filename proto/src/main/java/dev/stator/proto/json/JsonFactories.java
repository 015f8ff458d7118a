package dev.stator.proto.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

/**
 * The factories of streaming parsers and generators. Callers must not reconfigure them.
 *
 * <p>No factory here caches member names, because Jackson does not bound that cache in bytes. API
 * requests use {@link RequestParsers}, which does.
 */
public final class JsonFactories {
  private static final BufferPool BUFFERS = new BufferPool();

  /** Has Jackson's default limits and syntax. */
  public static final JsonFactory STANDARD = builder().build();

  /** Stored table definitions escape control characters with lower-case digits. */
  public static final JsonFactory TABLE_DEFINITION =
      builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

  /** The bodies of console calls. */
  public static final JsonFactory CONSOLE =
      builder().streamReadConstraints(limits().maxNestingDepth(32).build()).build();

  /** Reads items, whose names have up to 64 KB. */
  public static final JsonFactory ITEMS = items().build();

  /** Like {@link #ITEMS}, but also accepts what people add when they edit JSON. */
  public static final JsonFactory EDITED_ITEMS =
      items()
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .build();

  /** Writes items. It adds no separator between them, and does not complete an unfinished one. */
  public static final JsonFactory EXPORT =
      builder()
          .rootValueSeparator("")
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();

  /** Reads the events of triggers from arrays, and reports byte offsets. */
  public static final JsonFactory EVENT =
      new Utf8JsonFactory(
          builder().streamReadConstraints(limits().maxNameLength(Integer.MAX_VALUE).build()));

  /** The responses of triggers' destinations. */
  public static final JsonFactory TRIGGER_RESPONSE =
      builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private JsonFactories() {}

  /** Every factory and mapper starts from this builder. */
  static JsonFactoryBuilder builder() {
    return new JsonFactoryBuilder()
        .recyclerPool(BUFFERS)
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES);
  }

  private static JsonFactoryBuilder items() {
    return builder()
        .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
        .streamReadConstraints(
            limits().maxStringLength(1 << 20).maxNameLength(1 << 17).maxNestingDepth(200).build());
  }

  static StreamReadConstraints.Builder limits() {
    return StreamReadConstraints.builder();
  }
}
