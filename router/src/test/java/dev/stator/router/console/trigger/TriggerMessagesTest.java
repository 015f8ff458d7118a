package dev.stator.router.console.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleInput;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TriggerMessagesTest {
  private static NewTrigger read(String json) {
    return NewTrigger.read(
        ConsoleInput.parse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
  }

  private static TriggerView view(TriggerTarget target, String lastError, boolean manages) {
    var spec = new TriggerSpec("a", "r", "Music", "label", target, TriggerOptions.DEFAULT);
    var health = new TriggerHealth(0, 0, Map.of(), lastError, 1, "", null);
    return TriggerView.of(new ShownTrigger(TriggerRecord.of(1, spec, 0), true, health), manages);
  }

  @Test
  void membersForLocalDestinationsHaveNoEffect() {
    assertEquals(
        new NewTrigger(new TriggerTarget.Http("http://h/"), null, TriggerOptions.DEFAULT),
        read("{'url': 'http://h/', 'command': 'true', 'file': '/f', 'deadLetter': '/d'}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'command': 'true'}                                 | 'url' is required
          {'url': 'file:///f'}                                | is not a URL
          {'url': 'http://u:secret@h/'}                       | must not contain credentials
          {'url': 'http://h/', 'authorization': 'a\\nsecret'} | must be one line
          {'url': 'http://h/', 'batchSize': 0}                | batch size must be between
          {'url': 'http://h/', 'filters': ['']}               | length of a filter
          """)
  void invalidInputIsExplainedWithoutSecrets(String json, String expected) {
    String message = assertThrows(ConsoleException.class, () -> read(json)).text();
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("secret"), message);
  }

  @Test
  void aUrlIsShownWithoutCredentialsAndQuery() {
    var target = new TriggerTarget.Http("https://u:secret@h:8443/hook?token=secret");
    assertEquals("https://h:8443/hook?…", view(target, "", true).destination());
    assertEquals("https://h:8443/…", view(target, "", false).destination());
    assertNull(view(target, "", false).filters());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          java.net.ProtocolException | Invalid status line: "POST /hook?secret HTTP/1.1"
          java.io.IOException        | parsing HTTP/1.1 status line, receiving [secret]
          """)
  void aReplyThatIsNotHttpIsNotShown(String exception, String message) {
    String error = "the connection broke: " + exception;
    var view = view(new TriggerTarget.Http("http://h/hook?secret"), error + ": " + message, true);
    assertEquals(error, view.lastError());
  }

  @Test
  void aCommandAndItsOutputAreNotShown() {
    var view = view(new TriggerTarget.Command("send secret"), "exit code 2: a\nsecret", true);
    assertEquals("exit code 2", view.lastError());
    assertFalse(view.toString().contains("secret"), view.toString());
  }
}
