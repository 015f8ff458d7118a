package dev.stator.deploy.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FlagsTest {
  private static final List<String> WORDS =
      List.of(
          "--port",
          "--port=1",
          "--port=",
          "--port==",
          "--in-memory",
          "--in-memory=false",
          "--set",
          "--set=a=b",
          "--config",
          "--data=--port",
          "--check-config",
          "--other",
          "--",
          "-1",
          "x=y",
          "",
          "\"a b\"",
          "@file");

  @Test
  void readsEveryPairOfArgumentsAsPicocliDoes() {
    var settings =
        List.<Setting<?>>of(
            Setting.of("port", "PORT", Values::port, ""),
            Setting.of("data", "DIR", Values::text, ""),
            Setting.of("set", "NAME=VALUE[,..]", Values::text, ""),
            Setting.ofSwitch("in-memory", ""));
    var local = new SettingsSchema("local", "", settings, List.of());
    for (String first : WORDS) {
      for (String second : WORDS) {
        var arguments = List.of(first, second);
        assertEquals(
            outcome(() -> new Flags(local).parseWithPicocli(arguments)),
            outcome(() -> new Flags(local).parse(arguments)),
            arguments::toString);
      }
    }
  }

  private static Object outcome(Supplier<Map<String, RawValue>> parser) {
    try {
      return parser.get();
    } catch (SettingsException e) {
      return e.getMessage();
    }
  }
}
