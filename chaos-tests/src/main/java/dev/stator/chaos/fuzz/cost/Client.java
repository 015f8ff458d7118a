package dev.stator.chaos.fuzz.cost;

import static dev.stator.chaos.fuzz.cost.Signer.utf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.chaos.fuzz.growth.Json;
import dev.stator.chaos.fuzz.growth.Request;
import dev.stator.model.Bytes;
import dev.stator.router.dax.cbor.CborWriter;
import dev.stator.router.dax.method.DaxMethod;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Sends requests to the ports of a secure server, as its administrator. */
final class Client implements AutoCloseable {
  private static final Pattern CONTROL_PLANE = Pattern.compile("127\\.0\\.0\\.1:\\d+");
  private static final int FRAME_HEADER_BYTES = 8;

  /** The loopback ports of a process. */
  record Ports(int api, int metrics, int dax) {}

  final Map<Request.Variable, String> variables = new EnumMap<>(Request.Variable.class);

  private final String host;
  private final Signer signer;
  private final Connection api;
  private final Connection metrics;
  private final Connection dax;
  private final GrpcChannels channels;
  private String cookie = "";
  private String controlPlane = "";

  Client(SecurityDirectory keys, Ports ports) throws IOException {
    var security = keys.open(ProcessRole.ADMIN);
    host = "127.0.0.1:" + ports.api();
    signer = new Signer(keys.adminCredentials());
    api = new Connection(security.tls().context(), ports.api());
    metrics = new Connection(security.tls().context(), ports.metrics());
    dax = new Connection(security.tls().context(), ports.dax());
    channels = new GrpcChannels(security);
    variables.put(Request.Variable.URL, "https://" + host + "/ready/");
  }

  Response send(Request request) {
    return switch (request) {
      case Request.Api(var target, var json) -> call(target, Map.of(), utf8(resolve(json)));
      case Request.Query(var service, var form) ->
          signed(service, Map.of("content-type", "application/x-www-form-urlencoded"), utf8(form));
      case Request.Console(var call, var json) -> console(call, resolve(json));
      case Request.Encoded(var header, var encoding, var body) ->
          call(
              "DynamoDB_20120810.ListTables",
              Map.of(header.toLowerCase(Locale.ROOT), encoding),
              body.toArray());
      case Request.Http(var metricsPort, var method, var target, var headers) ->
          http(metricsPort ? metrics : api, method + " " + target, headers, new byte[0]);
      case Request.Dax(var call) -> dax(call);
      case Request.Rpc rpc -> rpc(rpc);
    };
  }

  /** Returns the address of the control plane. */
  String controlPlane() {
    if (controlPlane.isEmpty()) {
      var pair = signer.credentials().accessKeyId() + ":" + signer.credentials().secret();
      var basic = "Authorization: Basic " + Base64.getEncoder().encodeToString(utf8(pair));
      var status = http(api, "GET /console/status.json", List.of(basic), new byte[0]);
      var found = CONTROL_PLANE.matcher(status.text());
      if (!found.find(Math.max(0, status.text().indexOf("controlPlaneAddresses")))) {
        throw new IllegalStateException("The status names no control plane: " + status);
      }
      controlPlane = found.group();
    }
    return controlPlane;
  }

  private String resolve(String text) {
    var resolved = text;
    for (var variable : variables.entrySet()) {
      resolved = resolved.replace(variable.getKey().marker(), variable.getValue());
    }
    return resolved;
  }

  private Response call(String target, Map<String, String> more, byte[] body) {
    var headers = new HashMap<>(more);
    headers.put("x-amz-target", target);
    headers.put("content-type", "application/x-amz-json-1.0");
    return signed(
        target.startsWith("AnyScale") ? "application-autoscaling" : "dynamodb", headers, body);
  }

  /** The signature of a chunked body is wrong, which the server finds only after reading it. */
  private Response signed(String service, Map<String, String> headers, byte[] body) {
    var lines = new ArrayList<String>();
    signer
        .sign(service, host, headers, body)
        .headers()
        .forEach((name, value) -> lines.add(name + ": " + value));
    return http(api, "POST /", lines, body);
  }

  private Response console(String call, String json) {
    var headers = new ArrayList<>(List.of("X-Stator-Console: 1"));
    if (!call.startsWith("sign-")) {
      if (cookie.isEmpty()) {
        var keys = signer.credentials();
        console(
            "sign-in",
            Json.of(
                "{'accessKeyId':'%s','secretAccessKey':'%s'}", keys.accessKeyId(), keys.secret()));
      }
      headers.add("Cookie: " + cookie);
    }
    return http(api, "POST /console/api/" + call, headers, utf8(json));
  }

  private Response http(Connection connection, String start, List<String> headers, byte[] body) {
    var head = new StringBuilder(start + " HTTP/1.1\r\nHost: " + host + "\r\n");
    headers.forEach(header -> head.append(header).append("\r\n"));
    if (!headers.contains("transfer-encoding: chunked")) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    var request = new ByteArrayOutputStream(head.length() + body.length + 2);
    request.writeBytes(utf8(head.append("\r\n")));
    request.writeBytes(body);
    byte[] bytes = request.toByteArray();
    boolean reused = connection.isOpen();
    var response = connection.exchange(bytes, in -> readHttp(connection, in));
    // The server may have closed an idle connection.
    return reused && response.equals(Response.CLOSED)
        ? connection.exchange(bytes, in -> readHttp(connection, in))
        : response;
  }

  private Response readHttp(Connection connection, DataInputStream in) throws IOException {
    int status = Integer.parseInt(line(in).split(" ")[1]);
    var headers = new HashMap<String, String>();
    for (var line = line(in); !line.isEmpty(); line = line(in)) {
      var parts = line.split(": ?", 2);
      headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
    }
    var body = new ByteArrayOutputStream();
    if (headers.containsKey("transfer-encoding")) {
      for (int length = -1; length != 0; line(in)) {
        length = Integer.parseInt(line(in), 16);
        body.writeBytes(in.readNBytes(length));
      }
    } else {
      body.writeBytes(in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
    }
    if (cookie.isEmpty() && !headers.getOrDefault("set-cookie", "=;").contains("=;")) {
      cookie = Objects.requireNonNull(headers.get("set-cookie")).split(";")[0];
    }
    if ("close".equalsIgnoreCase(headers.get("connection"))) {
      connection.close();
    }
    return new Response(status, body.toString(ISO_8859_1));
  }

  private static String line(DataInputStream in) throws IOException {
    var line = new StringBuilder();
    for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
      line.append((char) next);
    }
    return line.toString().strip();
  }

  /** After an error the connection may be unusable or unauthorized, so it is replaced. */
  private Response dax(Bytes call) {
    var request = new ByteArrayOutputStream();
    if (!dax.isOpen()) {
      var signature = signer.sign("dax", "dax.amazonaws.com", Map.of(), new byte[0]);
      var out = new CborWriter(request);
      out.text("J7yne5G").integer(1).nullValue().nullValue().integer(0);
      out.integer(1).integer(DaxMethod.AUTHORIZE_CONNECTION.id());
      out.text(signer.credentials().accessKeyId()).text(signature.hex());
      out.bytes(Bytes.utf8(signature.stringToSign())).nullValue().text("cost").flush();
    }
    request.writeBytes(call.toArray());
    var response = dax.exchange(request.toByteArray(), Client::readDax);
    if (!response.isOk()) {
      dax.close();
    }
    return response;
  }

  /** A reply starts with its error codes, which are an empty array after a success. */
  private static Response readDax(DataInputStream in) throws IOException {
    var reply = new ByteArrayOutputStream();
    for (boolean last = false; !last; ) {
      int length = in.readInt();
      last = in.readInt() != 0;
      reply.writeBytes(in.readNBytes(length - FRAME_HEADER_BYTES));
    }
    var text = reply.toString(ISO_8859_1);
    return new Response(
        text.startsWith("\u0080") ? 200 : text.contains("InternalServerError") ? 500 : 400, text);
  }

  private Response rpc(Request.Rpc rpc) {
    try {
      ClientCalls.blockingUnaryCall(
          channels.to(controlPlane()),
          rpc.method(),
          CallOptions.DEFAULT.withDeadlineAfter(Connection.TIMEOUT),
          rpc.message().build(this::resolve));
      return new Response(200, "");
    } catch (StatusRuntimeException e) {
      int status =
          switch (e.getStatus().getCode()) {
            case DEADLINE_EXCEEDED -> Response.TIMEOUT.status();
            case UNKNOWN, INTERNAL -> 500;
            default -> 400;
          };
      return new Response(status, e.getStatus().toString());
    }
  }

  @Override
  public void close() {
    List.of(api, metrics, dax).forEach(Connection::close);
    channels.close();
  }
}
