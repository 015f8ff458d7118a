package dev.stator.client.experiment.result.report;

import dev.stator.client.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Rows of text for the terminal or a page.
 *
 * @param alignment a letter for each column: l for left, r for right
 */
record Table(String alignment, List<String> header, List<List<String>> rows) {
  String text() {
    var lines = new ArrayList<List<String>>();
    lines.add(
        header.stream().map(name -> name.toUpperCase(Locale.ROOT).replace("/S", "/s")).toList());
    lines.addAll(rows);
    return String.join("\n", Columns.table(alignment, lines)) + "\n";
  }

  void write(Markup out) {
    out.add("<table><thead>");
    writeRow("<th class='%s'>%s</th>", header, out);
    out.add("</thead><tbody>");
    rows.forEach(row -> writeRow("<td class='%s'>%s</td>", row, out));
    out.add("</tbody></table>");
  }

  private void writeRow(String cell, List<String> row, Markup out) {
    out.add("<tr>");
    for (int column = 0; column < row.size(); column++) {
      out.add(cell, alignment.startsWith("r", column) ? "right" : "left", row.get(column));
    }
    out.add("</tr>");
  }
}
