package carousel.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Formats rows in columns that are as wide as their widest cell. Numeric columns are right-aligned. */
public final class TextTable {
    private static final String GAP = "  ";
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+([.][0-9]+)?|-");

    private final List<List<String>> rows = new ArrayList<>();
    private final Map<Position, Colour> cellColours = new HashMap<>();

    private record Position(int row, int column) {}

    public TextTable(String... header) {
        rows.add(List.of(header));
    }

    /** Adds a row with a cell for each column. */
    public TextTable row(Object... cells) {
        if (cells.length != rows.get(0).size()) {
            throw new IllegalArgumentException("The row has " + cells.length + " cells, but the table has "
                    + rows.get(0).size() + " columns");
        }
        List<String> row = new ArrayList<>(cells.length);
        for (Object cell : cells) {
            if (cell instanceof Colour.Cell coloured) {
                cellColours.put(new Position(rows.size(), row.size()), coloured.colour());
            }
            row.add(Printable.of(cell.toString()));
        }
        rows.add(row);
        return this;
    }

    /** Returns the table without colours and without a final newline. */
    @Override
    public String toString() {
        return text(false);
    }

    /** Returns the table, with colours if requested. */
    public String text(boolean colours) {
        int columns = rows.get(0).size();
        int[] widths = new int[columns];
        boolean[] areNumeric = new boolean[columns];
        for (int column = 0; column < columns; column++) {
            widths[column] = width(column);
            areNumeric[column] = isNumeric(column);
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < rows.size(); i++) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < columns; column++) {
                String cell = rows.get(i).get(column);
                // One long cell in the last column must not make every line expensive.
                boolean isPadded = areNumeric[column] || column < columns - 1;
                String padding = isPadded ? " ".repeat(widths[column] - cell.length()) : "";
                Colour colour = cellColours.get(new Position(i, column));
                String shown = colour == null ? cell : colour.apply(cell, colours);
                line.append(column == 0 ? "" : GAP);
                line.append(areNumeric[column] ? padding + shown : shown + padding);
            }
            text.append(text.length() == 0 ? "" : "\n").append(line.toString().stripTrailing());
        }
        return text.toString();
    }

    private int width(int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
    }

    private boolean isNumeric(int column) {
        return rows.size() > 1
                && rows.stream()
                        .skip(1)
                        .allMatch(row -> NUMBER.matcher(row.get(column)).matches());
    }
}
