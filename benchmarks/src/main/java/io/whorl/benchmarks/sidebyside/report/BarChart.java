package io.whorl.benchmarks.sidebyside.report;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** Renders a horizontal bar chart as SVG. Each workload is a group with its own scale and one bar per engine. */
public final class BarChart {
    private static final int WIDTH = 860;
    private static final int LABEL_WIDTH = 130;
    private static final int VALUE_WIDTH = 90;
    private static final int BAR_HEIGHT = 16;
    private static final int GAP = 4;
    private static final int TITLE_HEIGHT = 30;
    private static final int MARGIN = 12;
    private static final String[] COLOURS = {"#1b6ca8", "#5fa8d3", "#f4a259", "#8d6a9f", "#6c757d"};

    private final StringBuilder body = new StringBuilder();
    private final List<String> engines;
    private int y = MARGIN;

    /** Creates a chart for the given engines. An engine has the same colour in every group. */
    public BarChart(String title, List<String> engines) {
        this.engines = engines;
        y += BAR_HEIGHT;
        addText(MARGIN, y, "start", "bold", title);
        y += MARGIN;
    }

    /** Adds a group with one value per engine, in engine order. An engine whose value is empty gets no bar. */
    public void addGroup(String title, List<OptionalDouble> values) {
        y += TITLE_HEIGHT;
        addText(MARGIN, y, "start", "bold", title);
        y += GAP;
        double largest = values.stream()
                .filter(OptionalDouble::isPresent)
                .mapToDouble(OptionalDouble::getAsDouble)
                .max()
                .orElse(1);
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i).isPresent()) {
                addBar(i, values.get(i), largest);
            }
        }
    }

    private void addBar(int engine, OptionalDouble value, double largest) {
        double width = Math.max(1, (WIDTH - LABEL_WIDTH - VALUE_WIDTH - 2 * MARGIN) * value.getAsDouble() / largest);
        body.append(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>%n",
                MARGIN + LABEL_WIDTH,
                y,
                width,
                BAR_HEIGHT,
                COLOURS[engine % COLOURS.length]));
        int baseline = y + BAR_HEIGHT - GAP;
        addText(MARGIN + LABEL_WIDTH - GAP, baseline, "end", "normal", engines.get(engine));
        addText(
                (int) (MARGIN + LABEL_WIDTH + width + GAP),
                baseline,
                "start",
                "normal",
                ReportNumberFormat.format(value));
        y += BAR_HEIGHT + GAP;
    }

    private void addText(int x, int baseline, String anchor, String weight, String content) {
        body.append(String.format(
                Locale.ROOT,
                "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" font-weight=\"%s\">%s</text>%n",
                x,
                baseline,
                anchor,
                weight,
                content.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")));
    }

    /** Returns the SVG document. */
    public String svg() {
        int height = y + MARGIN;
        return String.format(
                        Locale.ROOT,
                        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%1$d\" height=\"%2$d\""
                                + " viewBox=\"0 0 %1$d %2$d\""
                                + " font-family=\"sans-serif\" font-size=\"12\" fill=\"#222\">%n"
                                + "<rect width=\"%1$d\" height=\"%2$d\" fill=\"#fff\"/>%n",
                        WIDTH,
                        height)
                + body
                + "</svg>\n";
    }
}
