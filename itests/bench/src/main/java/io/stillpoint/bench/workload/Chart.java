package io.stillpoint.bench.workload;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Draws the rates of the standard scenario as an SVG image, with a panel of bars per workload. */
public final class Chart {
  private static final int COLUMNS = 3;
  private static final int MARGIN = 24;
  private static final int HEADER_HEIGHT = 96;
  private static final int PANEL_WIDTH = 296;
  private static final int PANEL_PADDING = 40;
  private static final int LABEL_WIDTH = 74;
  private static final int MAX_BAR_WIDTH = 118;
  private static final int ROW_HEIGHT = 19;

  /** The colors are from Okabe and Ito's palette for color-blind readers. */
  private static final String STYLE =
      """
      <style>
        text { font: 12px -apple-system, 'Segoe UI', Helvetica, Arial, sans-serif; fill: #1f2328 }
        .title { font-size: 18px; font-weight: 600 } .panel { font-size: 13px; font-weight: 600 }
        .muted { fill: #59636e } .card { fill: #fff; stroke: #d1d9e0 }
        .custom { fill: #882255 }
        .sqlite { fill: #56b4e9 } .postgres { fill: #0072b2 } .mongodb { fill: #009e73 }
        .cassandra { fill: #cc79a7 } .dynoxide { fill: #9198a1 }
        @media (prefers-color-scheme: dark) {
          text { fill: #f0f6fc } .muted { fill: #9198a1 } .card { fill: #0d1117; stroke: #3d444d }
        }
      </style>
      """;

  private final Results results;
  private final StringBuilder svg = new StringBuilder();

  private Chart(Results results) {
    this.results = results;
  }

  /** Returns the image, or empty if the results have no standard scenario. */
  public static Optional<String> draw(Results results) {
    Chart chart = new Chart(results);
    List<Workload> panels =
        Stream.of(Workload.values()).filter(workload -> !chart.bars(workload).isEmpty()).toList();
    return panels.isEmpty() ? Optional.empty() : Optional.of(chart.drawPanels(panels));
  }

  private List<Scenario> bars(Workload workload) {
    return Stream.of(Backend.values())
        .map(Scenario::standard)
        .filter(scenario -> results.of(scenario).containsKey(workload))
        .toList();
  }

  private String drawPanels(List<Workload> panels) {
    int panelHeight =
        PANEL_PADDING
            + ROW_HEIGHT
                * panels.stream().mapToInt(panel -> bars(panel).size()).max().orElseThrow();
    int width = MARGIN + COLUMNS * PANEL_WIDTH + MARGIN / 2;
    int height = HEADER_HEIGHT + (panels.size() + COLUMNS - 1) / COLUMNS * panelHeight - MARGIN / 2;
    svg.append(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %s %s' width='%s' role='img'>\n"
            .formatted(width, height, width));
    svg.append("<title>Requests per second by workload and backend</title>\n").append(STYLE);
    rectangle("card", 1, 1, width - 2, height - 2);
    text("title", MARGIN, 38, "Requests per second: Stillpoint on each backend, and dynoxide");
    text(
        "muted",
        MARGIN,
        59,
        "%s, synced writes. Client, server and database share %s cores. Each panel has its own scale; × compares with dynoxide."
            .formatted(
                Scenario.standard(Backend.SQLITE).load(),
                Runtime.getRuntime().availableProcessors()));
    for (int i = 0; i < panels.size(); i++) {
      drawPanel(
          panels.get(i),
          MARGIN + i % COLUMNS * PANEL_WIDTH,
          HEADER_HEIGHT + i / COLUMNS * panelHeight);
    }
    return svg + "</svg>\n";
  }

  private void drawPanel(Workload workload, int left, int top) {
    text("panel", left, top, workload.title());
    ToDoubleFunction<Scenario> rate = scenario -> results.require(scenario, workload).rate();
    double highest = bars(workload).stream().mapToDouble(rate).max().orElseThrow();
    int baseline = top + 3;
    for (Scenario bar : bars(workload)) {
      baseline += ROW_HEIGHT;
      int length = (int) Math.ceil(MAX_BAR_WIDTH * rate.applyAsDouble(bar) / highest);
      text("muted", left, baseline, bar.server());
      rectangle(bar.backend().toString(), left + LABEL_WIDTH, baseline - 11, length, 14);
      text("value", left + LABEL_WIDTH + length + 5, baseline, results.formatRate(bar, workload));
    }
  }

  private void text(String style, int x, int y, String text) {
    svg.append("<text class='%s' x='%s' y='%s'>%s</text>\n".formatted(style, x, y, text));
  }

  private void rectangle(String style, int x, int y, int width, int height) {
    svg.append(
        "<rect class='%s' x='%s' y='%s' width='%s' height='%s' rx='2'/>\n"
            .formatted(style, x, y, width, height));
  }
}
