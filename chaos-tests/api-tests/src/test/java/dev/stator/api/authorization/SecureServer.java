package dev.stator.api.authorization;

import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/** The {@code stator local --secure} process that the tests of permissions share. */
public final class SecureServer implements AutoCloseable {
  static final String ACCOUNT = "000000000000";

  private final LocalStator stator = LocalStator.secure("--dax-port", "0");
  private final SdkHttpClient http =
      Apache5HttpClient.builder().tlsTrustManagersProvider(stator::trustManagers).build();
  private final Caller admin =
      new Caller(
          http,
          stator.endpoint(),
          AwsBasicCredentials.create(stator.accessKeyId(), stator.secretAccessKey()));
  private final AtomicInteger names = new AtomicInteger();

  /** Passes the server to constructors, and stops it after the last test class. */
  public static final class Resolver implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == SecureServer.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getStore(ExtensionContext.StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.GLOBAL)
          .computeIfAbsent(SecureServer.class, _ -> new SecureServer(), SecureServer.class);
    }
  }

  public LocalStator stator() {
    return stator;
  }

  Caller admin() {
    return admin;
  }

  /** Creates a user without any permission. */
  public User newUser() {
    return User.create(admin, "user" + names.incrementAndGet());
  }

  /** Creates a table as {@link #tableRequest} describes it, and returns its name. */
  public String newTable() {
    var name = newTableName();
    admin.dynamo("CreateTable", tableRequest(name, "")).ok();
    awaitActive(name);
    return name;
  }

  String newTableName() {
    return "Table" + names.incrementAndGet() + "x";
  }

  /**
   * Returns the request for a table with the keys p and s, a stream, an index "ByTitle", and an
   * index "ByShelf" whose partition key is (shelf, slot).
   *
   * @param more further members, each after a comma
   */
  static String tableRequest(String name, String more) {
    return """
    {'TableName':'%s','BillingMode':'PAY_PER_REQUEST',
     'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},
       {'AttributeName':'s','AttributeType':'N'},{'AttributeName':'title','AttributeType':'S'},
       {'AttributeName':'shelf','AttributeType':'N'},{'AttributeName':'slot','AttributeType':'B'}],
     'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
     'GlobalSecondaryIndexes':[
       {'IndexName':'ByTitle','Projection':{'ProjectionType':'ALL'},
        'KeySchema':[{'AttributeName':'title','KeyType':'HASH'}]},
       {'IndexName':'ByShelf','Projection':{'ProjectionType':'ALL'},
        'KeySchema':[{'AttributeName':'shelf','KeyType':'HASH'},{'AttributeName':'slot','KeyType':'HASH'}]}],
     'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}%s}\
    """
        .formatted(name, more);
  }

  void awaitActive(String table) {
    Await.until(
        table + " is active", () -> describe(table).text("/Table/TableStatus").equals("ACTIVE"));
  }

  String streamArn(String table) {
    return describe(table).text("/Table/LatestStreamArn");
  }

  /** Returns the ID of the first shard of a stream. */
  String shardId(String streamArn) {
    return admin
        .call(Caller.STREAMS + "DescribeStream", "{'StreamArn':'" + streamArn + "'}")
        .text("/StreamDescription/Shards/0/ShardId");
  }

  String iteratorRequest(String streamArn) {
    return "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'TRIM_HORIZON'}"
        .formatted(streamArn, shardId(streamArn));
  }

  /** Returns the administrator's iterator at the start of a stream. */
  String iterator(String streamArn) {
    return admin
        .call(Caller.STREAMS + "GetShardIterator", iteratorRequest(streamArn))
        .text("/ShardIterator");
  }

  public static String arn(String table) {
    return "arn:aws:dynamodb:us-east-1:" + ACCOUNT + ":table/" + table;
  }

  private Response describe(String table) {
    return admin.dynamo("DescribeTable", "{'TableName':'" + table + "'}").ok();
  }

  @Override
  public void close() {
    http.close();
    stator.close();
  }
}
