package carousel.service.maglev.internal;

import java.util.ArrayList;
import java.util.List;

/** Formats rows in aligned columns. Numeric columns are right-aligned. */
final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    TextTable(String... heads) {
        rows.add(List.of(heads));
    }

    void add(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(cell.toString());
        }
        rows.add(row);
    }

    String text() {
        List<StringBuilder> lines = new ArrayList<>();
        rows.forEach(row -> lines.add(new StringBuilder()));
        for (int column = 0; column < rows.get(0).size(); column++) {
            int place = column;
            int width =
                    rows.stream().mapToInt(row -> row.get(place).length()).max().orElse(0);
            boolean isNumber = rows.size() > 1
                    && rows.stream().skip(1).allMatch(row -> row.get(place).matches("[0-9]+"));
            for (int i = 0; i < rows.size(); i++) {
                String cell = rows.get(i).get(column);
                String gap = " ".repeat(width - cell.length());
                lines.get(i).append(column == 0 ? "" : "  ").append(isNumber ? gap + cell : cell + gap);
            }
        }
        return String.join(
                "\n",
                lines.stream().map(line -> line.toString().stripTrailing()).toList());
    }
}
