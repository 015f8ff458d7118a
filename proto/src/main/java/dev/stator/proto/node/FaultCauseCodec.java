package dev.stator.proto.node;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.wire.FaultCauseMessage;
import java.util.regex.Pattern;

/** Converts the cause of a fault. Releases before 0.5.0 send and read only the fault's text. */
public final class FaultCauseCodec {
  private static final Pattern KEY_ID =
      Pattern.compile(KeyUnavailableException.NEEDS_KEY + " [^(]*\\(key ID (\\d{1,9})\\)");

  private FaultCauseCodec() {}

  public static FaultCauseMessage encode(FaultCause cause) {
    return FaultCauseMessage.newBuilder()
        .setKind(cause.kind().name())
        .setKeyId(cause.keyId())
        .build();
  }

  /** Falls back on the text if the message is absent, or has a kind of a later release. */
  public static FaultCause decode(FaultCauseMessage message, String text) {
    return switch (message.getKind()) {
      case "MISSING_KEY" -> FaultCause.missingKey(message.getKeyId());
      case "NEWER_RELEASE" -> FaultCause.NEWER_RELEASE;
      default -> decode(text);
    };
  }

  /** Reads the cause from a reply that has only a text. */
  public static FaultCause decode(String text) {
    if (text.contains(KeyUnavailableException.NEEDS_KEY)) {
      var keyId = KEY_ID.matcher(text);
      return FaultCause.missingKey(
          keyId.find() ? Integer.parseInt(keyId.group(1)) : KeyUnavailableException.CLUSTER_KEY);
    }
    return text.contains(UnsupportedVersionException.NEEDS_NEWER_RELEASE)
        ? FaultCause.NEWER_RELEASE
        : FaultCause.OTHER;
  }
}
