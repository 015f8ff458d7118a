package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.timeline.Timeline;
import java.util.List;
import java.util.Locale;

/** Draws series as an SVG chart, with the faults and events of a timeline. */
final class LineChart {
  private static final int WIDTH = 960;
  private static final int HEIGHT = 304;
  private static final int LEFT = 80;
  private static final int RIGHT = WIDTH - 20;
  private static final int TOP = 62;
  private static final int BOTTOM = HEIGHT - 46;
  private static final double CHARACTER_WIDTH = 6.5;
  private static final int MARKER_ROWS = 2;
  private static final int LABEL_ROWS = 4;
  private static final int LABEL_HEIGHT = 14;
  private static final int LEGEND_ENTRY_WIDTH = 110;

  private final Timeline timeline;
  private final Markup out;
  private final Axis time;

  LineChart(Timeline timeline, Axis time, Markup out) {
    this.timeline = timeline;
    this.time = time;
    this.out = out;
  }

  void draw(String title, String unit, boolean logarithmic, List<Series> series) {
    var range =
        series.stream()
            .flatMap(each -> visible(each).stream())
            .mapToDouble(Series.Point::value)
            .filter(value -> value > 0)
            .summaryStatistics();
    var axis =
        logarithmic && range.getCount() > 0
            ? Axis.logarithmic(range.getMin(), range.getMax())
            : Axis.fromZero(range.getMax());
    out.add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' role='img' aria-label='%s'>",
        WIDTH, HEIGHT, title);
    out.add("<text class='title' x='%d' y='18'>%s</text>", LEFT, title);
    drawWarmUp();
    drawFaults();
    drawAxes(axis, unit);
    drawEvents();
    for (int i = 0; i < series.size(); i++) {
      drawSeries(series.get(i), axis, RIGHT - (series.size() - i) * LEGEND_ENTRY_WIDTH);
    }
    out.add("</svg>");
  }

  private void drawWarmUp() {
    double width = x(0) - LEFT;
    if (width > 1) {
      out.add(
          "<rect class='warm-up' x='%d' y='%d' width='%.1f' height='%d'><title>warm-up</title></rect>",
          LEFT, TOP, width, BOTTOM - TOP);
    }
  }

  /** Labels take turns in several rows, so that those of adjacent faults stay legible. */
  private void drawFaults() {
    int row = 0;
    for (var fault : timeline.faults()) {
      double from = x(fault.fromSeconds());
      double to = x(fault.toSeconds());
      boolean nearRightEdge = from > RIGHT - (RIGHT - LEFT) / 5.0;
      out.add(
          "<rect class='outage fault' x='%.1f' y='%d' width='%.1f' height='%d'><title>%s</title></rect>",
          from, TOP, to - from, BOTTOM - TOP, fault.label());
      out.add(
          "<text class='fault' x='%.1f' y='%d' text-anchor='%s'>%s</text>",
          nearRightEdge ? to - 4 : from + 4,
          TOP + LABEL_HEIGHT * (1 + row++ % LABEL_ROWS),
          nearRightEdge ? "end" : "start",
          fault.label());
    }
  }

  private void drawAxes(Axis axis, String unit) {
    for (double tick : axis.ticks()) {
      out.add("<path class='grid' d='M%d %.1fH%d'/>", LEFT, y(axis, tick), RIGHT);
      out.add(
          "<text class='tick' x='%d' y='%.1f' text-anchor='end'>%s</text>",
          LEFT - 8, y(axis, tick) + 4, Axis.label(tick));
    }
    for (double tick : time.ticks()) {
      out.add("<path class='axis' d='M%.1f %dv5'/>", x(tick), BOTTOM);
      out.add(
          "<text class='tick' x='%.1f' y='%d' text-anchor='middle'>%s</text>",
          x(tick), BOTTOM + 19, Axis.label(tick));
    }
    out.add("<path class='axis' d='M%d %dV%dH%d'/>", LEFT, TOP, BOTTOM, RIGHT);
    out.add(
        "<text class='tick' x='%d' y='%d' text-anchor='middle'>seconds since the measurement began</text>",
        (LEFT + RIGHT) / 2, HEIGHT - 8);
    out.add(
        "<text class='tick' transform='translate(16 %d) rotate(-90)' text-anchor='middle'>%s</text>",
        (TOP + BOTTOM) / 2, unit);
  }

  /** A name for which no row has room is left out. The marker's tooltip still has it. */
  private void drawEvents() {
    var freeFrom = new double[MARKER_ROWS];
    for (var event : timeline.events()) {
      if (event.seconds() < time.min() || event.seconds() > time.max()) {
        continue;
      }
      double x = x(event.seconds());
      out.add(
          "<g class='event %s'><title>%.1f s: %s</title><path d='M%.1f %dV%d'/>",
          event.kind().id(), event.seconds(), event.text(), x, TOP - 4, BOTTOM);
      double width = event.kind().label().length() * CHARACTER_WIDTH;
      double left = Math.min(x - width / 2, WIDTH - width);
      for (int row = 0; row < MARKER_ROWS; row++) {
        if (left >= freeFrom[row]) {
          out.add(
              "<text x='%.1f' y='%d' text-anchor='middle'>%s</text>",
              left + width / 2, TOP - 8 - row * LABEL_HEIGHT, event.kind().label());
          freeFrom[row] = left + width + CHARACTER_WIDTH;
          break;
        }
      }
      out.add("</g>");
    }
  }

  /** The line has a gap where a value is NaN. A value between two gaps is drawn as a dot. */
  private void drawSeries(Series series, Axis axis, int legendX) {
    var path = new StringBuilder();
    boolean connected = false;
    for (var point : visible(series)) {
      double value = point.value();
      if (!Double.isNaN(value)) {
        double x = x(point.seconds());
        path.append(
            String.format(
                Locale.ROOT, connected ? "L%.1f %.1f" : "M%.1f %.1fh0", x, y(axis, value)));
      }
      connected = !Double.isNaN(value);
    }
    out.add(
        "<path class='line %s' data-series='%s' d='%s'/>", series.style(), series.label(), path);
    out.add(
        "<path class='line %s' d='M%d 14h24'/><text x='%d' y='18'>%s</text>",
        series.style(), legendX, legendX + 30, series.label());
  }

  private List<Series.Point> visible(Series series) {
    return series.points().stream().filter(point -> point.seconds() >= time.min()).toList();
  }

  private double x(double seconds) {
    return LEFT + time.fraction(seconds) * (RIGHT - LEFT);
  }

  private static double y(Axis axis, double value) {
    return BOTTOM - axis.fraction(value) * (BOTTOM - TOP);
  }
}
