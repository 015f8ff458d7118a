package dev.stator.proto.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name is cached if two parsers return the same object for it. */
class NameCacheTest {
  private final RequestParsers requests = new RequestParsers();

  private static byte[] object(String name) {
    return ("{\"" + name + "\":1}").getBytes(StandardCharsets.UTF_8);
  }

  private static String firstName(JsonParser opened) throws IOException {
    try (var parser = opened) {
      parser.nextToken();
      return parser.nextFieldName();
    }
  }

  private String read(byte[] body) throws IOException {
    return requests.parse(body, body.length, NameCacheTest::firstName);
  }

  @Test
  void repeatedNamesOfRequestsStayCached() throws IOException {
    var first = read(object("name"));
    for (int i = 0; i < 20_000; i++) {
      assertSame(first, read(object("name")));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 60_000, 1_000_000})
  void theCacheOfRequestsIsBoundedInBytes(int length) throws IOException {
    var first = read(object("name"));
    for (int i = 0; i <= RequestParsers.CACHE_BYTES_MAX / (100 + 2 * length); i++) {
      var name = i + "ä" + "x".repeat(length);
      assertEquals(name, read(object(name)));
    }
    var second = read(object("name"));
    assertNotSame(first, second);
    assertSame(second, read(object("name")));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 1_000_000})
  void invalidUtf8IsRefusedWithAndWithoutTheCache(int length) {
    byte[] body = object("x".repeat(length));
    body[length] = (byte) 0xff;
    assertThrows(IOException.class, () -> read(body));
  }

  @Test
  void noSharedFactoryOrMapperCachesNames() throws ReflectiveOperationException, IOException {
    var factories = new ArrayList<JsonFactory>();
    for (var field : JsonFactories.class.getFields()) {
      factories.add((JsonFactory) field.get(null));
    }
    for (var method : JsonMappers.class.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers())) {
        factories.add(((ObjectMapper) method.invoke(null)).getFactory());
      }
    }
    assertTrue(factories.contains(JsonFactories.STANDARD));
    byte[] body = object("name");
    for (var factory : factories) {
      assertNotSame(firstName(factory.createParser(body)), firstName(factory.createParser(body)));
      assertTrue(factory._getRecyclerPool() instanceof BufferPool);
    }
  }

  @Test
  void aBufferThatHasGrownIsNotKept() {
    var buffers = new BufferPool().createPooled();
    int kind = BufferRecycler.CHAR_TEXT_BUFFER;
    var small = new char[8 << 10];
    buffers.releaseCharBuffer(kind, small);
    buffers.releaseCharBuffer(kind, new char[1 << 20]);
    assertSame(small, buffers.allocCharBuffer(kind));
  }
}
