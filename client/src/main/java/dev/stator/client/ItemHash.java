package dev.stator.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.item.BoundedNumbers;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** A hash of an item that ignores the order of attributes and sets, and the notation of numbers. */
public record ItemHash(long high, long low) {
  public static ItemHash of(Map<String, AttributeValue> item) {
    try {
      var digest = MessageDigest.getInstance("SHA-256");
      addMap(digest, item);
      var hash = ByteBuffer.wrap(digest.digest());
      return new ItemHash(hash.getLong(), hash.getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void addMap(MessageDigest digest, Map<String, AttributeValue> map) {
    addCount(digest, map.size());
    new TreeMap<>(map)
        .forEach((name, value) -> {
          addText(digest, name);
          addValue(digest, value);
        });
  }

  private static void addValue(MessageDigest digest, AttributeValue value) {
    addText(digest, value.type().name());
    switch (value.type()) {
      case S -> addText(digest, value.s());
      case N -> addText(digest, number(value.n()));
      case B -> addBytes(digest, value.b().asByteArrayUnsafe());
      case BOOL -> addCount(digest, value.bool() ? 1 : 0);
      case SS -> addSet(digest, value.ss().stream());
      case NS -> addSet(digest, value.ns().stream().map(ItemHash::number));
      case BS -> addSet(digest, value.bs().stream().map(bytes -> bytes.asString(ISO_8859_1)));
      case M -> addMap(digest, value.m());
      case L -> {
        addCount(digest, value.l().size());
        value.l().forEach(element -> addValue(digest, element));
      }
      case NUL, UNKNOWN_TO_SDK_VERSION -> {}
    }
  }

  private static String number(String text) {
    return BoundedNumbers.decimal(text).stripTrailingZeros().toString();
  }

  private static void addSet(MessageDigest digest, Stream<String> elements) {
    var sorted = elements.sorted().toList();
    addCount(digest, sorted.size());
    sorted.forEach(element -> addText(digest, element));
  }

  private static void addText(MessageDigest digest, String text) {
    addBytes(digest, text.getBytes(UTF_8));
  }

  private static void addBytes(MessageDigest digest, byte[] bytes) {
    addCount(digest, bytes.length);
    digest.update(bytes);
  }

  private static void addCount(MessageDigest digest, int count) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(count).array());
  }
}
