package carousel.itest.snippets;

import java.util.ArrayList;
import java.util.List;

/**
 * A fenced Java block of a Markdown page.
 *
 * @param page the page's path, relative to the repository
 * @param line the line number of the opening fence
 */
record Snippet(String page, int line, String code) {
    /** Returns the blocks of a page whose fence is labelled {@code java}. */
    static List<Snippet> in(String page, List<String> lines) {
        List<Snippet> snippets = new ArrayList<>();
        for (int fence = 0; fence < lines.size(); fence++) {
            if (lines.get(fence).strip().matches("```java\\b.*")) {
                int end = fence + 1;
                while (end < lines.size() && !lines.get(end).strip().equals("```")) {
                    end++;
                }
                snippets.add(new Snippet(page, fence + 1, String.join("\n", lines.subList(fence + 1, end))));
                fence = end;
            }
        }
        return snippets;
    }
}
