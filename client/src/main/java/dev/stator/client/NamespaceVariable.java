package dev.stator.client;

import dev.stator.model.fault.NamespaceAccounts;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads STATOR_NAMESPACE, which selects the tables of a server with {@code --namespaces}. */
public final class NamespaceVariable {
  private static final Pattern KEY = Pattern.compile("[\\w.-]{1,128}");

  private NamespaceVariable() {}

  /** Returns the access key that commands send to open routers. */
  public static String accessKey() {
    String key = System.getenv("STATOR_NAMESPACE");
    if (key == null || key.isEmpty()) {
      return NamespaceAccounts.DEFAULT_KEY;
    }
    if (!KEY.matcher(key).matches()) {
      throw CommandFailure.usage(
          "STATOR_NAMESPACE is not an access key.",
          "Use up to 128 letters, digits, underscores, dots and hyphens, or the namespace's account.");
    }
    return key;
  }

  /** Returns null for the default key, whose account only the server knows. */
  static @Nullable String account() {
    String key = accessKey();
    return key.equals(NamespaceAccounts.DEFAULT_KEY) ? null : NamespaceAccounts.of(key);
  }
}
