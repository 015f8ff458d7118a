package dev.stator.router.console.session;

import dev.stator.router.security.identity.SessionClaims;
import dev.stator.router.security.identity.entity.Fields;
import dev.stator.runtime.security.AesGcm;
import dev.stator.runtime.security.MasterKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the session cookie. Its value is {@code VERSION.CIPHERTEXT}, encrypted with a
 * key derived from that version of the master key, so every router of the cluster accepts it.
 * Thread-safe.
 */
final class SessionCookie {
  private static final String PURPOSE = "console-session/v1";
  private static final String ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict";

  private final MasterKey masterKey;
  private final String name;

  /**
   * The content of the cookie. It has no secret access key and no session token.
   *
   * @param id identifies the session among those of its user or role
   * @param sessionKeyId replacing the key of session tokens also ends console sessions
   * @param role the role session of temporary credentials; null for a user's access key
   */
  record Content(
      long id,
      String sessionKeyId,
      String accessKeyId,
      Instant endsAt,
      @Nullable SessionClaims role) {}

  SessionCookie(MasterKey masterKey) {
    this.masterKey = masterKey;
    // Browsers share cookies between ports, so clusters on one host need different names.
    this.name = "__Host-stator-" + masterKey.lineage();
  }

  /** Returns the Set-Cookie header that starts a session. */
  String set(Content content, Instant now) {
    var role = content.role();
    var fields = role == null ? new Fields() : role.encode();
    fields.put("id", content.id());
    fields.put("sessionKey", content.sessionKeyId()).put("key", content.accessKeyId());
    byte[] plain = fields.put("ends", content.endsAt()).encode().getBytes(StandardCharsets.UTF_8);
    // Compression lets the largest session policy fit into a cookie.
    byte[] compressed = readAll(new DeflaterInputStream(new ByteArrayInputStream(plain)));
    var version = masterKey.activeVersion();
    var key = Objects.requireNonNull(masterKey.derive(version, PURPOSE));
    return "%s=%s.%s; Max-Age=%s%s"
        .formatted(
            name,
            version,
            AesGcm.encrypt(key, PURPOSE, compressed),
            Duration.between(now, content.endsAt()).toSeconds(),
            ATTRIBUTES);
  }

  /** Returns the Set-Cookie header that deletes the cookie. */
  String delete() {
    return name + "=; Max-Age=0" + ATTRIBUTES;
  }

  /** Returns the cookie's value in the values of Cookie headers, or null. */
  @Nullable String find(List<String> headers) {
    for (var header : headers) {
      for (var cookie : header.split(";", -1)) {
        if (cookie.strip().startsWith(name + "=")) {
          return cookie.strip().substring(name.length() + 1);
        }
      }
    }
    return null;
  }

  /** Returns null unless this cluster wrote the value. Does not check expiry. */
  @Nullable Content open(String value) {
    int dot = value.indexOf('.');
    var key = dot < 0 ? null : masterKey.derive(value.substring(0, dot), PURPOSE);
    if (key == null) {
      return null;
    }
    return AesGcm.decrypt(key, PURPOSE, value.substring(dot + 1))
        .map(SessionCookie::decode)
        .orElse(null);
  }

  private static Content decode(byte[] compressed) {
    byte[] plain = readAll(new InflaterInputStream(new ByteArrayInputStream(compressed)));
    var fields = Fields.decode(new String(plain, StandardCharsets.UTF_8));
    var id = fields.find("id"); // Release 0.5.0 writes none.
    return new Content(
        id != null
            ? Long.parseLong(id)
            : SignOutStore.idAt(fields.time("ends").minus(ConsoleSessions.LIFETIME)),
        fields.text("sessionKey"),
        fields.text("key"),
        fields.time("ends"),
        fields.find("role") == null ? null : SessionClaims.decode(fields));
  }

  private static byte[] readAll(InputStream source) {
    try (source) {
      return source.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
