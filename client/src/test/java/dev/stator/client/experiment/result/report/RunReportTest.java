package dev.stator.client.experiment.result.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.Runs;
import dev.stator.client.experiment.timeline.EventKind;
import dev.stator.client.experiment.timeline.Timeline;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;

class RunReportTest {
  private static final String HOSTILE = "</title><script>alert('x')</script> & \"%s\"";

  private static Timeline.Sample sample(int second, double operations, double latency) {
    return new Timeline.Sample(second, second + 1, operations, 0, 0, latency, latency, latency);
  }

  private static String select(String html, String path) throws Exception {
    var page =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(html)));
    return XPathFactory.newInstance().newXPath().evaluate(path, page);
  }

  @Test
  void textStaysText() throws Exception {
    var timeline =
        new Timeline(
            List.of(sample(0, 1, 1)), List.of(new Timeline.Event(0.5, EventKind.FAULT, HOSTILE)));
    String html = html(HOSTILE, List.of(), HOSTILE + "\n\033[2J", timeline);

    assertEquals(HOSTILE, select(html, "//h1").strip());
    assertEquals(HOSTILE + "\n\\u001B[2J", select(html, "//pre"));
    assertEquals(HOSTILE, select(html, "//td[3]"));
    assertEquals("0", select(html, "count(//script | //link | //@src | //@href)"));
  }

  @Test
  void drawsValuesAndEventsAtTheirPositions() throws Exception {
    var timeline =
        new Timeline(
            List.of(
                sample(0, 500, 1),
                sample(1, 1_000, 10),
                sample(2, 0, Double.NaN),
                sample(3, 250, 100)),
            List.of(
                new Timeline.Event(-9, EventKind.MERGE, "early"),
                new Timeline.Event(2, EventKind.SPLIT, "split")));
    String html = html("t", List.of(), "s", timeline);

    // The plot spans x from 80 to 940, and y from 258 up to 62.
    assertEquals(
        "M187.5 160.0h0L402.5 62.0L617.5 258.0L832.5 209.0",
        select(html, "//path[@data-series='completed']/@d"));
    assertEquals(
        "M187.5 258.0h0L402.5 160.0M832.5 62.0h0", select(html, "//path[@data-series='p99']/@d"));
    assertEquals("M510.0 58V258", select(html, "//g[@class='event split']/path/@d"));
    assertEquals("split", select(html, "//g/text"));
    assertEquals("3", select(html, "count(//g)"));
    assertEquals("2", select(html, "count(//tr[td])"));
    assertEquals("1", select(html, "count(//text[. = '1,000'])"));
  }

  @Test
  void shadesAFaultOnEveryChart() throws Exception {
    var timeline =
        new Timeline(
            List.of(sample(0, 1, 1), sample(1, 1, 1)),
            List.of(),
            List.of(new Timeline.Span(1, 9, HOSTILE)));
    String html = html("t", List.of(Check.of("c", "0", HOSTILE, false)), "s", timeline);

    assertEquals("3", select(html, "count(//rect[@x='510.0' and @width='430.0'])"));
    assertEquals(HOSTILE, select(html, "//text[@class='fault']"));
    assertEquals(HOSTILE, select(html, "//tr[td = 'MISSED']/td[4]"));
  }

  @Test
  void aRunWithoutSuccessesStillRenders() {
    for (var samples : List.of(List.<Timeline.Sample>of(), List.of(sample(0, 0, Double.NaN)))) {
      String html = html("t", List.of(), "s", new Timeline(samples, List.of()));
      assertFalse(html.contains("NaN") || html.contains("Infinity"), html);
    }
  }

  private static String html(String name, List<Check> checks, String details, Timeline timeline) {
    var info = RunInfo.of(name, 0, 1, Map.of(name, name));
    return new RunReport(
            new RunResult(info, LoadResult.NONE, Expectations.NONE, checks, timeline, details))
        .html();
  }

  /** 80 orders of 2 units in 10 s at scale 100 are 1,600 units a second, for 730 hours. */
  @Test
  void opensWithThePatternKeyRateAdviceAndCost() throws Exception {
    var report = new RunReport(Runs.orders("place-order", 10, "NEW"));
    var lines = report.text().lines().toList();

    assertEquals(
        List.of(
            "place-order is throttled on index ByStatus of table Shop, key Status = \"NEW\"",
            "  place-order: throttled above about 1,000/s, the rate that it sustained. Throttling began at 1,200/s, after 5 s.",
            "  Status = \"NEW\" is in 100% of the throttled operations.",
            "  30 throttled attempts: IndexWriteKeyRangeThroughputExceeded."),
        lines.subList(0, 4));
    assertTrue(lines.get(4).contains("Add a suffix to Status"), lines.get(4));
    assertEquals(
        "Monthly cost: 2,628 USD on demand, 1,085 USD with auto scaling, 949 USD provisioned for the peak.",
        lines.get(5));
    assertEquals(lines.getFirst(), select(report.html(), "//h3"));
    assertEquals("2,628 USD", select(report.html(), "//dd"));
    assertEquals("1", select(report.html(), "count(//svg[1]/text[. = '2,000'])"));
    for (String text : List.of(report.text(), report.html())) {
      assertTrue(
          text.contains(
              "sent 1/100 of the load: 110 operations offered, 110 sent and 80 completed"),
          text);
      assertTrue(text.contains("have not been checked against AWS"), text);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TableWriteKeyRangeThroughputExceeded, 1, 'on table Shop, key PK = \"k0\"', Add a suffix to PK",
    "TableReadKeyRangeThroughputExceeded, 1, 'on table Shop, key PK = \"k0\"', Cache this key",
    "TableWriteKeyRangeThroughputExceeded, 20, on table Shop, No single key stands out",
    "TableWriteKeyRangeThroughputExceeded, 0, on table Shop, do not reveal its key",
    "TableWriteProvisionedThroughputExceeded, 1, on table Shop, Raise the provisioned write capacity",
    "TableReadMaxOnDemandThroughputExceeded, 1, on table Shop, Raise the maximum read throughput",
    "'', 100, 'probably on index ByStatus of table Shop, key Status = \"NEW\"', Spread this key"
  })
  void theAdviceFollowsTheLimitAndTheKeys(String reason, int keys, String place, String advice) {
    var recorder = Runs.recorder();
    for (int i = 0; i < 100; i++) {
      String request = keys == 0 ? "" : Runs.put("k" + i % keys, "NEW");
      recorder
          .pattern("put", 1)
          .throttled(
              0, true, reason.isEmpty() ? "{}" : Runs.throttledBy(reason, ""), () -> request);
    }
    var finding = findings(recorder.finish(1, null)).getFirst();

    assertTrue(finding.headline().endsWith(place), finding.headline());
    assertTrue(finding.advice().contains(advice), finding.advice());
  }

  private static List<Finding> findings(LoadResult load) {
    return Answer.of(Runs.run("t", 1, load, new Timeline(List.of(), List.of())));
  }

  @Test
  void briefThrottlingGivesTheOfferedRate() {
    assertEquals(
        "order: throttled from about 2,000/s, after 9 s.",
        Answer.of(Runs.orders("order", 19, "NEW")).getFirst().evidence().getFirst());
  }

  @Test
  void anUnsentLoadIsNoSuccess() {
    var recorder = Runs.recorder();
    recorder.pattern("put", 1).sent(0, 0);
    recorder.pattern("put", 1).completed(0, 1);

    assertEquals(
        List.of(
            "WARNING Only 1 of 2,000 offered operations were sent",
            "WARNING No request was throttled"),
        findings(recorder.finish(10, seconds -> 200 * seconds)).stream()
            .map(each -> each.tone() + " " + each.headline())
            .toList());
    assertEquals(Finding.Tone.SUCCESS, findings(recorder.finish(10, null)).getFirst().tone());
  }

  @Test
  void aComparisonShowsBothAnswersAndTheChanges() throws Exception {
    var comparison =
        new Comparison(
            Runs.orders(HOSTILE, 10, "<b>"),
            Runs.orders(HOSTILE, 100, "NEW"),
            PriceFile.read(null));
    String text = comparison.text().replaceAll(" +", " ");
    String html = comparison.html();

    assertTrue(text.contains("Completed/s 800 1,100 +38%"), text);
    assertTrue(text.contains("Throttled 27% 0% -100%"), text);
    assertTrue(select(html, "//section[1]//h3").endsWith("key Status = \"<b>\""), html);
    assertEquals("No request was throttled", select(html, "//section[2]//h3"));
    assertEquals(HOSTILE, select(html, "//td"));
    assertEquals("0", select(html, "count(//script | //b)"));
  }
}
