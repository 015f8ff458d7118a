package dev.stator.chaos.fuzz.growth;

import com.google.protobuf.Message;
import dev.stator.model.Bytes;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.UnaryOperator;

/** A request to one of the server's ports. The sender adds the credentials. */
public sealed interface Request {
  /** A value that only the running server knows. The sender replaces its marker. */
  enum Variable {
    STREAM,
    SHARD,
    ITERATOR,
    BACKUP,
    /** A URL of the server under test. */
    URL;

    public String marker() {
      return "@" + name() + "@";
    }
  }

  /** An operation of a JSON API, by its X-Amz-Target. */
  record Api(String target, String json) implements Request {
    public static Api dynamoDb(String operation, String json) {
      return new Api("DynamoDB_20120810." + operation, json);
    }
  }

  /** An operation of IAM or STS. */
  record Query(String service, String form) implements Request {}

  record Console(String call, String json) implements Request {}

  /** A ListTables request whose body has a Content-Encoding or a Transfer-Encoding. */
  record Encoded(String header, String encoding, Bytes body) implements Request {}

  /** An unsigned HTTP request without a body, which may be malformed. */
  record Http(boolean metricsPort, String method, String target, List<String> headers)
      implements Request {}

  /** A call on an authorized DAX connection. */
  record Dax(Bytes call) implements Request {}

  /** A call of the control plane by an administrator. */
  record Rpc(MethodDescriptor<Message, Message> method, MessageSource message) implements Request {}

  /** Builds a message with a function that replaces the markers of variables. */
  interface MessageSource {
    Message build(UnaryOperator<String> variables);
  }
}
