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
import java.util.List;
import org.junit.jupiter.api.Test;

/** A name is cached if two parsers return the same object for it. */
class NameCacheTest {
  private final RequestParsers requests = new RequestParsers();

  private static byte[] object(String name, int blanks) {
    return ("{\"" + name + "\":1}" + " ".repeat(blanks)).getBytes(StandardCharsets.UTF_8);
  }

  private static String firstName(JsonParser opened) throws IOException {
    try (var parser = opened) {
      parser.nextToken();
      return parser.nextFieldName();
    }
  }

  private String read(String name, int blanks) throws IOException {
    byte[] body = object(name, blanks);
    return firstName(requests.open(body, body.length));
  }

  @Test
  void repeatedNamesOfRequestsStayCached() throws IOException {
    var first = read("name", 0);
    for (int i = 0; i < 20_000; i++) {
      assertSame(first, read("name", 0));
    }
  }

  @Test
  void theCacheOfRequestsIsBoundedInBytes() throws IOException {
    var first = read("name", 0);
    int length = 60_000;
    for (int i = 0; i <= RequestParsers.CACHE_BYTES_MAX / (2 * length); i++) {
      read(i + "x".repeat(length), 0);
    }
    var second = read("name", 0);
    assertNotSame(first, second);
    assertSame(second, read("name", 0));
  }

  @Test
  void aLargeRequestCachesNothing() throws IOException {
    int blanks = RequestParsers.CACHED_BODY_BYTES_MAX;
    assertEquals("näme", read("näme", blanks));
    assertNotSame(read("name", blanks), read("name", blanks));
  }

  @Test
  void invalidUtf8IsRefusedWithAndWithoutTheCache() {
    for (int blanks : List.of(0, RequestParsers.CACHED_BODY_BYTES_MAX)) {
      byte[] body = object("name", blanks);
      body[3] = (byte) 0xff;
      assertThrows(IOException.class, () -> firstName(requests.open(body, body.length)));
    }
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
    byte[] body = object("name", 0);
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
