package dev.stator.api.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;

/**
 * The program of {@link ClientPod}: an AWS SDK with its default timeouts and retries. The argument
 * is the endpoint. It writes until its input ends, and prints {@code put KEY OUTCOME MILLISECONDS
 * START ATTEMPTS} for each request. It then prints {@code item KEY} for each stored item.
 */
final class SdkWriter implements ExecutionInterceptor {
  private static final List<String> TABLES = List.of("writes-0", "writes-1", "writes-2");
  private static final Path SECURITY = Path.of("/tmp/security");
  private static final long PUT_INTERVAL_MILLIS = 200;

  /** The HTTP status of each attempt of the thread's request, or "-" if it had no response. */
  private static final ThreadLocal<StringBuilder> ATTEMPTS =
      ThreadLocal.withInitial(StringBuilder::new);

  public static void main(String[] arguments) throws Exception {
    try (var client = connect(URI.create(arguments[0]))) {
      createTables(client);
      writeUntilInputEnds(client);
      for (String table : TABLES) {
        client
            .scanPaginator(scan -> scan.tableName(table).consistentRead(true))
            .items()
            .forEach(item -> System.out.println("item " + item.get("id").s()));
      }
    }
  }

  private static DynamoDbClient connect(URI endpoint) throws IOException, GeneralSecurityException {
    var http = Apache5HttpClient.builder();
    var builder =
        DynamoDbClient.builder()
            .endpointOverride(endpoint)
            .region(Region.US_EAST_1)
            .overrideConfiguration(settings -> settings.addExecutionInterceptor(new SdkWriter()))
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")));
    if (endpoint.getScheme().equals("https")) {
      var trusted = trust(SECURITY.resolve("ca.crt"));
      http.tlsTrustManagersProvider(() -> trusted);
      builder.credentialsProvider(ProfileCredentialsProvider.create());
    }
    return builder.httpClientBuilder(http).build();
  }

  private static TrustManager[] trust(Path file) throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (var input = Files.newInputStream(file)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(input));
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static void createTables(DynamoDbClient client) {
    var existing = client.listTables().tableNames();
    var missing = TABLES.stream().filter(table -> !existing.contains(table)).toList();
    for (String table : missing) {
      client.createTable(create ->
          create
              .tableName(table)
              .billingMode(BillingMode.PAY_PER_REQUEST)
              .keySchema(
                  KeySchemaElement.builder().attributeName("id").keyType(KeyType.HASH).build())
              .attributeDefinitions(
                  AttributeDefinition.builder().attributeName("id").attributeType("S").build()));
    }
    var everySecond = BackoffStrategy.fixedDelayWithoutJitter(Duration.ofSeconds(1));
    try (var waiter = client.waiter()) {
      for (String table : missing) {
        waiter.waitUntilTableExists(
            describe -> describe.tableName(table),
            wait -> wait.backoffStrategyV2(everySecond).maxAttempts(120));
      }
    }
  }

  /** Starts puts at a fixed rate, so that a slow put does not hide the following ones. */
  private static void writeUntilInputEnds(DynamoDbClient client) throws InterruptedException {
    var input = Thread.ofPlatform().daemon().start(SdkWriter::awaitEndOfInput);
    try (var puts = Executors.newCachedThreadPool()) {
      for (int count = 0; !input.join(Duration.ofMillis(PUT_INTERVAL_MILLIS)); count++) {
        String table = TABLES.get(count % TABLES.size());
        puts.execute(() -> put(client, table));
      }
    }
  }

  private static void awaitEndOfInput() {
    try {
      System.in.readAllBytes();
    } catch (IOException e) {
      System.out.println("The input failed: " + e);
    }
  }

  private static void put(DynamoDbClient client, String table) {
    String key = table + "/" + UUID.randomUUID();
    long startMillis = System.currentTimeMillis();
    long startNanos = System.nanoTime();
    ATTEMPTS.remove();
    String error = "";
    try {
      client.putItem(put -> put.tableName(table).item(Map.of("id", AttributeValue.fromS(key))));
    } catch (SdkException e) {
      error = " " + e.toString().replace('\n', ' ');
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    String outcome = error.isEmpty() ? "ok" : "failed";
    System.out.println(
        "put %s %s %d %tT%s%s".formatted(key, outcome, millis, startMillis, ATTEMPTS.get(), error));
  }

  @Override
  public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes unused) {
    ATTEMPTS.get().append(" -");
  }

  @Override
  public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes unused) {
    var attempts = ATTEMPTS.get();
    attempts.deleteCharAt(attempts.length() - 1).append(context.httpResponse().statusCode());
  }
}
