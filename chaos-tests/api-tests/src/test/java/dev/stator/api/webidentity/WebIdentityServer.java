package dev.stator.api.webidentity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.authorization.Caller;
import dev.stator.api.authorization.Response;
import dev.stator.runtime.pem.Pem;
import dev.stator.testing.LocalStator;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/** A secure server that trusts one issuer, and its clients. */
final class WebIdentityServer implements AutoCloseable {
  static final String SUBJECT = "system:serviceaccount:shop:web";

  private static final String ROLE = "arn:aws:iam::000000000000:role/shop";

  private final LocalStator stator;
  private final SdkHttpClient http;

  WebIdentityServer(ProcessBuilder command) {
    stator = LocalStator.start(command);
    http = Apache5HttpClient.builder().tlsTrustManagersProvider(stator::trustManagers).build();
  }

  /** Prepares a server with the options that the chart uses. */
  static ProcessBuilder command(String issuer, Path caFile, Path tokenFile) {
    return TestProcess.stator(
        "local",
        "--port=0",
        "--in-memory",
        "--single-node",
        "--secure",
        "--web-identity=issuer=%s,audience=stator,keys=%s/openid/v1/jwks,ca-file=%s,token-file=%s"
            .formatted(issuer, issuer, caFile, tokenFile));
  }

  /** Creates the role that {@link #SUBJECT} may assume. */
  void createRole(String issuer) {
    var trust =
        """
        {'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'sts:AssumeRoleWithWebIdentity',
         'Principal':{'Federated':'arn:aws:iam::000000000000:oidc-provider/%1$s'},
         'Condition':{'StringEquals':{'%1$s:sub':'%2$s'}}}}
        """
            .formatted(issuer.replace("https://", ""), SUBJECT);
    var policy = "arn:aws:iam::aws:policy/AmazonDynamoDBFullAccess";
    admin().query("iam:CreateRole", "RoleName", "shop", "AssumeRolePolicyDocument", trust).ok();
    admin().query("iam:AttachRolePolicy", "RoleName", "shop", "PolicyArn", policy).ok();
  }

  /** Replaces the role's trust policy with one statement that has no condition. */
  Response updateTrust(String effect, String federated) {
    var trust =
        "{'Statement':{'Effect':'%s','Action':'sts:*','Principal':{'Federated':'%s'}}}"
            .formatted(effect, federated);
    return admin().query("iam:UpdateAssumeRolePolicy", "RoleName", "shop", "PolicyDocument", trust);
  }

  Caller admin() {
    return new Caller(
        http,
        stator.endpoint(),
        AwsBasicCredentials.create(stator.accessKeyId(), stator.secretAccessKey()));
  }

  Response assume(String token) {
    return assume(new Caller(http, stator.endpoint(), null), token);
  }

  Response assume(Caller caller, String token) {
    return caller.query(
        "sts:AssumeRoleWithWebIdentity",
        "RoleArn",
        ROLE,
        "RoleSessionName",
        "test",
        "WebIdentityToken",
        token);
  }

  static void assertError(String code, Response response) {
    assertTrue(response.body().contains("<Code>" + code + "<"), response.body());
  }

  /** Runs {@link SdkApplication} with a token and no access key. It can resolve no host name. */
  void assertApplicationWorks(String token, Path directory)
      throws IOException, GeneralSecurityException {
    var trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", Pem.readCertificates(stator.caCertificate()).getFirst());
    try (var out = Files.newOutputStream(directory.resolve("trust.p12"))) {
      trusted.store(out, "changeit".toCharArray());
    }
    var command =
        TestProcess.command(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djavax.net.ssl.trustStore=" + directory.resolve("trust.p12"),
                "-Djavax.net.ssl.trustStorePassword=changeit",
                "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), ""),
                "--class-path=" + System.getProperty("java.class.path"),
                SdkApplication.class.getName()));
    var endpoint = "https://127.0.0.1:" + stator.endpoint().getPort();
    var environment = command.environment();
    environment.keySet().removeIf(name -> name.matches("(?i)AWS_.*ACCESS_KEY.*|.*_proxy"));
    environment.put("HOME", directory.toString());
    environment.put("AWS_REGION", "us-east-1");
    environment.put("AWS_ENDPOINT_URL_STS", endpoint);
    environment.put("AWS_ENDPOINT_URL_DYNAMODB", endpoint);
    environment.put("AWS_ROLE_ARN", ROLE);
    environment.put(
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        Files.writeString(directory.resolve("pod-token"), token + "\n").toString());
    var output = TestProcess.run(command).output();
    assertTrue(output.contains("Tables: []"), output);
  }

  @Override
  public void close() {
    http.close();
    stator.close();
  }
}
