package dev.stator.archive.text;

import dev.stator.model.error.ErrorMessage;
import java.io.IOException;

/** The content of a file cannot be read any further. Reading it again gives the same result. */
public final class MalformedFileException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean ambiguous;

  public MalformedFileException(String reason) {
    this(reason, false);
  }

  private MalformedFileException(String reason, boolean ambiguous) {
    super(ErrorMessage.of(reason));
    this.ambiguous = ambiguous;
  }

  /** The file has several readings, and the user must choose one. */
  public static MalformedFileException ambiguous(String reason) {
    return new MalformedFileException(reason, true);
  }

  public boolean isAmbiguous() {
    return ambiguous;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
