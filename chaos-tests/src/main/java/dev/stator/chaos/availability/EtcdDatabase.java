package dev.stator.chaos.availability;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.chaos.ClusterUnderTest;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.MemberSpec;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Three etcd members with default settings. A fault affects the leader, and the load goes to a
 * follower's JSON gateway.
 */
final class EtcdDatabase implements Database {
  private static final List<String> MEMBERS = List.of("e1", "e2", "e3");
  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

  private final ObjectMapper json = new ObjectMapper();
  private final FixedRateLoad load;
  private String leader = "";
  private String follower = "";

  /** Starts the members, and waits until they serve. */
  EtcdDatabase(NetnsDriver driver, FixedRateLoad load) throws IOException {
    this.load = load;
    String peers =
        MEMBERS.stream()
            .map(each -> each + "=" + url(each, PEER_PORT))
            .collect(Collectors.joining(","));
    for (var member : MEMBERS) {
      driver.start(
          new MemberSpec(
              member,
              address(member),
              List.of(
                  "--name=" + member,
                  "--data-dir=" + driver.data(member),
                  "--listen-client-urls=" + url(member, CLIENT_PORT),
                  "--advertise-client-urls=" + url(member, CLIENT_PORT),
                  "--listen-peer-urls=" + url(member, PEER_PORT),
                  "--initial-advertise-peer-urls=" + url(member, PEER_PORT),
                  "--initial-cluster=" + peers)));
    }
    awaitRecovery();
  }

  private static String address(String member) {
    return Topology.storageAddress(MEMBERS.indexOf(member) + 1);
  }

  private static String url(String member, int port) {
    return "http://" + address(member) + ":" + port;
  }

  @Override
  public void awaitRecovery() {
    for (var member : MEMBERS) {
      ClusterUnderTest.await(
          member + " to write",
          RECOVERY_TIMEOUT,
          () -> load.attempt(put(member, "canary")) == null);
    }
    for (var member : MEMBERS) {
      var status = status(member);
      if (status.path("leader").equals(status.at("/header/member_id"))) {
        leader = member;
      } else {
        follower = member;
      }
    }
  }

  @Override
  public List<String> prepare(GrayFault fault) {
    awaitRecovery();
    return fault.target == GrayFault.Target.ALL_DISKS ? MEMBERS : List.of(leader);
  }

  @Override
  public FixedRateLoad.Request request(int sequence) {
    var kind = FixedRateLoad.Kind.of(sequence);
    String key = "key-" + (sequence / 3) % FixedRateLoad.KEYS;
    return new FixedRateLoad.Request(
        kind,
        0,
        kind == FixedRateLoad.Kind.PUT
            ? put(follower, key)
            : call(
                follower,
                "kv/range",
                Map.of(
                    "key", base64(key), "serializable", kind == FixedRateLoad.Kind.EVENTUAL_READ)));
  }

  private HttpRequest put(String member, String key) {
    return call(member, "kv/put", Map.of("key", base64(key), "value", base64("v".repeat(100))));
  }

  private HttpRequest call(String member, String path, Map<String, ?> body) {
    return FixedRateLoad.post(
            URI.create(url(member, CLIENT_PORT) + "/v3/" + path), json.valueToTree(body).toString())
        .build();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private JsonNode status(String member) {
    try {
      return json.readTree(load.send(call(member, "maintenance/status", Map.of())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Map<Long, Long> terms() {
    return Map.of(0L, status(follower).path("raftTerm").asLong());
  }

  @Override
  public Optional<Verdict> checkFinding() {
    return Optional.empty();
  }
}
