package dev.stator.proto.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;

/**
 * The factories of streaming parsers and generators. Callers must not reconfigure them.
 *
 * <p>A factory caches the member names that it has parsed. Input from users therefore does not
 * share a factory with stored metadata.
 */
public final class JsonFactories {
  /** Jackson's defaults, for JSON that Stator itself writes. */
  public static final JsonFactory STANDARD = new JsonFactory();

  /** Jackson's defaults, for the policies of users. */
  public static final JsonFactory POLICY = new JsonFactory();

  /** Stored table definitions escape control characters with lower-case digits. */
  public static final JsonFactory TABLE_DEFINITION =
      JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

  /**
   * API requests: UTF-8 without a byte order mark. A map attribute takes two levels of nesting. The
   * buffers are pooled, because by default each connection's thread would keep its own.
   */
  public static final JsonFactory REQUEST =
      JsonFactory.builder()
          .recyclerPool(
              JsonRecyclerPools.newBoundedPool(2 * Runtime.getRuntime().availableProcessors()))
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .streamReadConstraints(limits().maxNameLength(1 << 20).maxNestingDepth(3_400).build())
          .build();

  /** The bodies of console calls. */
  public static final JsonFactory CONSOLE =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(limits().maxNestingDepth(32).build())
          .build();

  /** Reads items. Names are not cached, because they are user data of up to 64 KB each. */
  public static final JsonFactory ITEMS =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .streamReadConstraints(
              limits().maxStringLength(1 << 20).maxNameLength(1 << 17).maxNestingDepth(200).build())
          .build();

  /** Like {@link #ITEMS}, but also accepts what people add when they edit JSON. */
  public static final JsonFactory EDITED_ITEMS =
      ITEMS
          .rebuild()
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .build();

  /** Writes items. It adds no separator between them, and does not complete an unfinished one. */
  public static final JsonFactory EXPORT =
      new JsonFactoryBuilder()
          .rootValueSeparator("")
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();

  private static final JsonFactory EVENT =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(limits().maxNameLength(Integer.MAX_VALUE).build())
          .build();

  private JsonFactories() {}

  /** Returns a new factory, so that the cached names are freed with the event. */
  public static JsonFactory forEvent() {
    return EVENT.copy().setRecyclerPool(JsonRecyclerPools.sharedBoundedPool());
  }

  /** Returns a new factory, so that the cached names are freed with the response. */
  public static JsonFactory forTriggerResponse() {
    return JsonFactory.builder()
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build();
  }

  static StreamReadConstraints.Builder limits() {
    return StreamReadConstraints.builder();
  }
}
