package dev.stator.api.global;

import static dev.stator.api.global.RegionPair.EAST;
import static dev.stator.api.global.RegionPair.WEST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.api.region.LocalRegions;
import dev.stator.api.region.UnreplicatedWrites;
import dev.stator.client.HostPort;
import dev.stator.client.operate.admin.ClusterCommand;
import dev.stator.client.support.discovery.Routers;
import dev.stator.testing.Soak;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import picocli.CommandLine;

/** {@code stator cluster verify --regions}. */
@Soak
@ExtendWith(RegionPair.class)
class VerifyRegionsTest {
  private final LocalRegions regions;

  private record Result(int exitCode, String output) {}

  VerifyRegionsTest(LocalRegions regions) {
    this.regions = regions;
  }

  private Result verify(String... flags) {
    var output = new StringWriter();
    var fixed = Stream.of("verify", "--regions", "--endpoint=" + regions.endpoint(EAST));
    int exitCode =
        new CommandLine(new ClusterCommand())
            .setOut(new PrintWriter(output))
            .execute(Stream.concat(fixed, Stream.of(flags)).toArray(String[]::new));
    return new Result(exitCode, output.toString());
  }

  @Test
  void findsAnItemThatOnlyOneRegionHas() throws Exception {
    var table = new TestTable(regions).create(EAST).replicate(EAST, WEST);
    table.put(EAST, "replicated");
    assertEquals(
        new Result(0, table.name + ": equal, 1 item compared in us-east-1, eu-west-1\n"),
        verify("--table", table.name));

    var west = Routers.of(List.of(HostPort.parse(regions.endpoint(WEST).toString())));
    UnreplicatedWrites.put(west, table.name, "p", "stray");
    var result = verify("--table", table.name, "--json");

    assertEquals(1, result.exitCode(), result.output());
    var json = new ObjectMapper().readTree(result.output());
    assertEquals("DIFFERENT", json.path("verdict").asText());
    assertEquals("DIFFERENT", json.at("/tables/0/verdict").asText());
    assertEquals(1, json.at("/tables/0/differenceCount").asInt());
    var difference = json.at("/tables/0/differences/0");
    assertEquals("stray", difference.at("/key/p/S").asText());
    assertEquals(List.of(EAST, WEST), difference.findValuesAsText("region"));
    assertEquals(List.of("null", "1"), difference.findValuesAsText("variant"));
  }

  @Test
  void rejectsInvalidOptions() {
    assertEquals(2, verify("--table", "Missing").exitCode());
    assertEquals(2, verify("--indexes").exitCode());
    assertEquals(2, verify("--patience=601").exitCode());
  }
}
