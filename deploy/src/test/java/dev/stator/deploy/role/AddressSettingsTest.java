package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.deploy.settings.Environment;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Listen addresses, advertised names and default ports. */
class AddressSettingsTest extends RoleFixture {
  private static final String ZONED_NODE = NODE + " --az A --data d";

  private boolean packaged;

  @Override
  List<RoleCommand> roles() {
    return RoleCommand.all(new Environment(variables, directory, packaged));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          local --bind 0.0.0.0                         | 1 | Use --bind 127.0.0.1
          local --host 127.0.0.1 --bind ::             | 1 | add --insecure
          control-plane --host 127.0.0.1 --bind ::     | 1 | add --insecure
          local --host no..host                        | 1 | cannot be resolved
          control-plane --host no..host                | 0 | The server will wait for it
          local --bind 0.0.0.0:80                      | 2 | without a scheme or port
          local --bind [::]:80                         | 2 | without a scheme or port
          local --bind 10.0.0.1,10.0.0.2               | 2 | a host name or IP address
          local --host fd00:::1                        | 2 | a host name or IP address
          router --advertised-endpoint 0.0.0.0:8000    | 2 | an address that clients can reach
          router --advertised-endpoint https://db:8000 | 2 | without a scheme
          router --advertised-endpoint db:70000        | 2 | a port from 0 to 65535
          """)
  void reportsExposureAndInvalidAddresses(String commandLine, int exitCode, String message) {
    check(commandLine).assertMessage(exitCode, message);
  }

  @Test
  void anAdvertisedAddressDoesNotExposeAProcess() {
    var result = check(ROUTER + " --host 192.0.2.1 --bind 127.0.0.1");
    assertEquals("192.0.2.1", result.value("host"));
    assertEquals("", result.err());
  }

  @Test
  void membersMayHaveIpv6Addresses() {
    String members = "c1=[::1]:1:2,c2=[::1]:3:4,c3=[::1]:5:6";
    assertEquals(members, check("control-plane --host ::1 --members " + members).value("members"));
  }

  @Test
  void aPackageHasFixedPorts() {
    assertEquals("0 0 0", ports(ZONED_NODE));
    packaged = true;
    assertEquals("7200 7201 7202", ports(ZONED_NODE));
    assertEquals("7100 7101 7102", ports("control-plane"));
    assertEquals("7302", check(ROUTER).value("metrics-port"));
    assertEquals("0", check("local").value("metrics-port"));
  }

  @Test
  void aDataDirectoryKeepsItsRecordedPortsInAPackage() throws IOException {
    packaged = true;
    write("d/identity", "role = storage-node\nraft-port = 12001\nservice-port = 12002\n");
    write("c/member", "member=c1\nraft-port=12003\nservice-port=12004\n");
    assertEquals("12002 12001 7202", ports(ZONED_NODE));
    assertEquals("12004 12003 7102", ports("control-plane --data c"));
    assertEquals("9 12001 7202", ports(ZONED_NODE + " --service-port 9"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWarnsIfItsEntryHasOtherPortsAndKeepsItsOwn(boolean inPackage) throws IOException {
    packaged = inPackage;
    String member =
        "control-plane --id c2 --members c1=a:11:10,c2=[::1]:21:20,c3=c:31:30 --metrics-port 9";
    assertEquals("7100 7101 9", ports(member));
    check(member + " --raft-port 21")
        .assertMessage(
            0,
            "service-port is 7100, but --members tells other processes to reach c2 at port 20. Unless that port is forwarded to this one, use --service-port 20.");
    check(member + " --service-port 20")
        .assertMessage(
            0, "raft-port is 7101, but --members tells other processes to reach c2 at port 21");
    assertEquals("", check(member + " --service-port 20 --raft-port 21").err());
  }

  private String ports(String commandLine) {
    var result = check(commandLine);
    return String.join(
        " ", Stream.of("service-port", "raft-port", "metrics-port").map(result::value).toList());
  }
}
