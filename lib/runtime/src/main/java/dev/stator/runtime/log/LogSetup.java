package dev.stator.runtime.log;

import java.io.PrintWriter;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Sends every log event to standard error: as one JSON object, or as one plain line. */
public final class LogSetup {
  private LogSetup() {}

  /** The forms of a log line. */
  public enum Form {
    JSON,
    PLAIN
  }

  /** Sets the format and level for the whole process. Libraries log only at WARNING and above. */
  public static void install(Form form, Level level) {
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    var console = new ConsoleHandler();
    console.setLevel(Level.ALL);
    console.setFormatter(form == Form.JSON ? new JsonLines() : new PlainLines());
    root.addHandler(console);
    root.addHandler(RecentLog.SHARED);
    root.setLevel(Level.WARNING);
    STATOR.setLevel(level);
    boolean verbose = level.intValue() <= Level.FINE.intValue();
    RATIS_NOISE.setLevel(verbose ? Level.INFO : Level.SEVERE);
    RATIS_STORAGE.forEach(logger -> logger.setLevel(verbose ? Level.INFO : Level.WARNING));
    JMX_NOISE.setLevel(Level.OFF);
    RESOLVER_NOISE.setLevel(Level.SEVERE);
    if (LogManager.getLogManager() instanceof ServerLogManager manager) {
      manager.keepHandlers();
    }
  }

  // A strong reference, because the logging framework holds loggers weakly and would lose their
  // levels.
  private static final Logger STATOR = Logger.getLogger("dev.stator");
  private static final Logger RATIS_NOISE = Logger.getLogger("org.apache.ratis");

  /** Their warnings are about files. The other warnings of Ratis accompany every failover. */
  private static final List<Logger> RATIS_STORAGE =
      List.of(
          Logger.getLogger("org.apache.ratis.server.raftlog"),
          Logger.getLogger("org.apache.ratis.server.storage"),
          Logger.getLogger("org.apache.ratis.util.AtomicFileOutputStream"),
          Logger.getLogger("org.apache.ratis.util.FileUtils"));

  /** Regions in one process have members with equal names. Nothing reads their JMX beans. */
  private static final Logger JMX_NOISE = Logger.getLogger("org.apache.ratis.util.JmxRegister");

  /** It logs every failed DNS lookup. HostResolver reports those at a lower rate. */
  private static final Logger RESOLVER_NOISE =
      Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  /**
   * Only the first line of an event starts in the first column. Messages can contain text from
   * users, which must not be able to forge a line or control a terminal.
   */
  static final class PlainLines extends Formatter {
    @Override
    public String format(LogRecord event) {
      String logger = String.valueOf(event.getLoggerName());
      return "%s %-7s %s: %s%n%s"
          .formatted(
              event.getInstant().truncatedTo(java.time.temporal.ChronoUnit.MILLIS),
              event.getLevel(),
              logger.substring(logger.lastIndexOf('.') + 1),
              escape(BoundedWriter.shorten(String.valueOf(formatMessage(event)))),
              indent(stackTrace(event)));
    }

    private static String indent(String lines) {
      var indented = new StringBuilder();
      lines.lines().forEach(line -> indented.append('\t').append(escape(line)).append('\n'));
      return indented.toString();
    }

    static String escape(String text) {
      var escaped = new StringBuilder(text.length());
      for (int i = 0; i < text.length(); i++) {
        char c = text.charAt(i);
        if (c == '\n') {
          escaped.append("\\n");
        } else if ((Character.isISOControl(c) && c != '\t') || c == 0x2028 || c == 0x2029) {
          escaped.append("\\u%04x".formatted((int) c));
        } else {
          escaped.append(c);
        }
      }
      return escaped.toString();
    }
  }

  private static final class JsonLines extends Formatter {
    @Override
    public String format(LogRecord event) {
      var line =
          new StringBuilder(160).append("{\"time\":\"").append(event.getInstant()).append('"');
      field(line, "level", event.getLevel().getName());
      field(line, "logger", String.valueOf(event.getLoggerName()));
      field(line, "message", BoundedWriter.shorten(String.valueOf(formatMessage(event))));
      String trace = stackTrace(event);
      if (!trace.isEmpty()) {
        field(line, "stackTrace", trace);
      }
      return line.append("}\n").toString();
    }

    private static void field(StringBuilder line, String name, String value) {
      line.append(",\"").append(name).append("\":\"");
      for (int i = 0; i < value.length(); i++) {
        char c = value.charAt(i);
        switch (c) {
          case '"' -> line.append("\\\"");
          case '\\' -> line.append("\\\\");
          case '\n' -> line.append("\\n");
          default -> {
            if (c < ' ') {
              line.append("\\u%04x".formatted((int) c));
            } else {
              line.append(c);
            }
          }
        }
      }
      line.append('"');
    }
  }

  private static String stackTrace(LogRecord event) {
    Throwable thrown = event.getThrown();
    if (thrown == null) {
      return "";
    }
    var text = new BoundedWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }
}
