package dev.stator.client.experiment.bench.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.client.experiment.result.Check;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class HtmlReportTest {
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
    String html = HtmlReport.render(HOSTILE, HOSTILE + "\n\033[2J", timeline);

    assertEquals(HOSTILE, select(html, "//h1"));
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
    String html = HtmlReport.render("t", "s", timeline);

    // The plot spans x from 80 to 940, and y from 244 up to 48.
    assertEquals(
        "M187.5 146.0h0L402.5 48.0L617.5 244.0L832.5 195.0",
        select(html, "//path[@aria-label='successful']/@d"));
    assertEquals(
        "M187.5 244.0h0L402.5 146.0M832.5 48.0h0", select(html, "//path[@aria-label='p99']/@d"));
    assertEquals("M510.0 44V244", select(html, "//g[@class='event split']/path/@d"));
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
    String html =
        HtmlReport.render("t", List.of(Check.of("c", "0", HOSTILE, false)), "s", timeline);

    assertEquals("3", select(html, "count(//rect[@x='510.0' and @width='430.0'])"));
    assertEquals(HOSTILE, select(html, "//text[@class='fault']"));
    assertEquals(HOSTILE, select(html, "//tr[td = 'MISSED']/td[4]"));
  }

  @Test
  void aRunWithoutSuccessesStillRenders() {
    for (var samples : List.of(List.<Timeline.Sample>of(), List.of(sample(0, 0, Double.NaN)))) {
      String html = HtmlReport.render("t", "s", new Timeline(samples, List.of()));
      assertFalse(html.contains("NaN") || html.contains("Infinity"), html);
    }
  }
}
