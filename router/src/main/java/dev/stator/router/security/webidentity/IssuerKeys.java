package dev.stator.router.security.webidentity;

import com.nimbusds.jose.jwk.JWKSet;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the public keys of one issuer. A token with a cached key never waits for the issuer.
 * Thread-safe.
 */
final class IssuerKeys {
  /** How long a key stays accepted after the issuer has removed it. */
  static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

  /** Limits the requests that unauthenticated callers can make the router send to the issuer. */
  static final Duration RELOAD_INTERVAL_MIN = Duration.ofSeconds(1);

  /** How long keys stay in use while they cannot be read again. */
  static final Duration AGE_MAX = Duration.ofHours(24);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);

  /**
   * @param problem why the last attempt failed, or null
   */
  private record State(
      JWKSet keys, Instant loadedAt, Instant attemptedAt, @Nullable String problem) {}

  private final IssuerConfig config;
  private final InstantSource clock;
  private volatile State state = new State(new JWKSet(), Instant.EPOCH, Instant.EPOCH, null);

  IssuerKeys(IssuerConfig config, InstantSource clock) {
    this.config = config;
    this.clock = clock;
  }

  IssuerConfig config() {
    return config;
  }

  JWKSet cached() {
    var known = state;
    return isWithin(AGE_MAX, known.loadedAt()) ? known.keys() : new JWKSet();
  }

  /** Returns why the keys could not be read at the last attempt, or null. */
  @Nullable String problem() {
    return state.problem();
  }

  /** Reloads the keys, and returns the delay until the next refresh. */
  Duration refresh() {
    reload();
    return problem() == null ? REFRESH_INTERVAL : RETRY_INTERVAL;
  }

  /** Reads the keys, unless an attempt has just ended. Concurrent callers share one attempt. */
  synchronized void reload() {
    var before = state;
    if (isWithin(RELOAD_INTERVAL_MIN, before.attemptedAt())) {
      return;
    }
    try {
      var keys = new KeySetReader(config).read();
      state = new State(keys, clock.instant(), clock.instant(), null);
      if (before.problem() != null || !keys.equals(before.keys())) {
        LOG.info("Loaded {} keys of the web identity issuer {}", keys.size(), config.issuer());
      }
    } catch (IOException e) {
      var problem =
          "Cannot read the keys of the web identity issuer %s. %s"
              .formatted(config.issuer(), e.getMessage());
      state = new State(before.keys(), before.loadedAt(), clock.instant(), problem);
      if (!problem.equals(before.problem())) {
        LOG.warn("{}", problem);
      }
    }
  }

  /** Uses the absolute difference, so that a clock that was set back does not prevent reloads. */
  private boolean isWithin(Duration period, Instant time) {
    return Duration.between(time, clock.instant()).abs().compareTo(period) < 0;
  }
}
