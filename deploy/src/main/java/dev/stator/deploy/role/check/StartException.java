package dev.stator.deploy.role.check;

import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.net.ListenException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.FileSystemException;

/** A failure to start a role, with the problem and its remedy. */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String remedy;

  public StartException(String problem, String remedy) {
    super(problem);
    this.remedy = remedy;
  }

  public static String portRemedy(String portFlag) {
    return "Stop the process that uses the port, or choose another port with " + portFlag + ".";
  }

  public String remedy() {
    return remedy;
  }

  /** Adds the likely remedy to an I/O failure, unless its message has one as a second sentence. */
  public static StartException of(IOException failure, String portFlag) {
    String problem = String.valueOf(failure.getMessage());
    int end = problem.indexOf(". ");
    if (end > 0) {
      return new StartException(problem.substring(0, end + 1), problem.substring(end + 2));
    }
    if (cannotListen(failure)) {
      return new StartException(problem + ".", portRemedy(portFlag));
    }
    problem = withCauses(failure);
    if (SystemError.NO_SPACE.isCauseOf(failure)) {
      return new StartException(problem + ".", "Free some disk space and start again.");
    }
    return new StartException(
        problem, "Correct the cause and start again. The log above may have details.");
  }

  private static boolean cannotListen(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ListenException || cause instanceof BindException) {
        return true;
      }
    }
    return false;
  }

  /** Libraries often name the file and the error only in a nested exception. */
  private static String withCauses(Throwable failure) {
    var text = new StringBuilder();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = cause.getMessage();
      if (message == null
          || (cause instanceof FileSystemException file && file.getReason() == null)) {
        message = cause.toString(); // only its type says what went wrong
      }
      if (text.indexOf(message) < 0) {
        text.append(text.isEmpty() ? "" : ": ").append(message);
      }
    }
    return text.toString();
  }
}
