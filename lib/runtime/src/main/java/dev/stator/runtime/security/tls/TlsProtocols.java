package dev.stator.runtime.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/** The protocol versions and cipher suites of all connections. */
public final class TlsProtocols {
  /**
   * Only the optimizing compiler uses the processor's AES instructions. The control plane and
   * commands run without it, and for them ChaCha20 is three times as fast as AES.
   */
  private static final boolean SLOW_AES =
      System.getProperty("java.vm.info", "").contains("emulated-client");

  private static final String AES_128 = "TLS_AES_128_GCM_SHA256";
  private static final String AES_256 = "TLS_AES_256_GCM_SHA384";
  private static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";

  private static final List<String> TLS_1_3_SUITES =
      SLOW_AES ? List.of(CHACHA20, AES_128, AES_256) : List.of(AES_128, AES_256, CHACHA20);

  private static final List<String> TLS_1_2_SUITES =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  private TlsProtocols() {}

  /** Returns the parameters for gRPC and Raft. They choose ChaCha20 if either side prefers it. */
  public static SSLParameters internal() {
    var parameters =
        new SSLParameters(TLS_1_3_SUITES.toArray(String[]::new), new String[] {"TLSv1.3"});
    parameters.setUseCipherSuitesOrder(SLOW_AES);
    return parameters;
  }

  /** Returns the parameters for the API and metrics ports, which also accept TLS 1.2. */
  public static SSLParameters https() {
    var parameters =
        new SSLParameters(
            Stream.concat(TLS_1_3_SUITES.stream(), TLS_1_2_SUITES.stream()).toArray(String[]::new),
            new String[] {"TLSv1.3", "TLSv1.2"});
    parameters.setUseCipherSuitesOrder(true);
    return parameters;
  }

  /**
   * Creates a context, and initializes the P-256 curve on the calling thread. That takes about a
   * second of CPU time, once. Handshakes that waited for it on virtual threads would pin every
   * carrier thread, and block Raft and requests.
   */
  public static SSLContext context(KeyManager[] keys, TrustManager[] trust) {
    try {
      var generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      var _ = generator.generateKeyPair();
      var context = SSLContext.getInstance("TLS");
      context.init(keys, trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JDK does not provide TLS", e);
    }
  }
}
