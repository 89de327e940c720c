package carousel.blocks.internal.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TreeTest {
    private static List<String> text(Iterable<Map.Entry<String, Integer>> entries, String prefix) {
        List<String> text = new ArrayList<>();
        for (Map.Entry<String, Integer> entry : entries) {
            if (entry.getKey().startsWith(prefix)) {
                text.add(entry.getKey() + "=" + entry.getValue());
            }
        }
        return text;
    }

    @Test
    void behavesLikeTreeMapAndKeepsOldVersions() {
        Random random = new Random(1);
        Tree<Integer> tree = Tree.empty();
        TreeMap<String, Integer> model = new TreeMap<>();
        for (int round = 0; round < 200; round++) {
            Tree<Integer> old = tree;
            List<String> oldEntries = text(model.entrySet(), "");
            for (int i = 0; i < 100; i++) {
                String key = Integer.toString(random.nextInt(500));
                assertEquals(model.get(key), tree.get(key));
                Integer value = random.nextInt(200) < round ? null : i;
                tree = tree.with(key, value);
                model.compute(key, (same, previous) -> value);
            }
            String prefix = Integer.toString(random.nextInt(60));
            assertEquals(text(model.entrySet(), prefix), text(tree.entries(prefix), ""));
            assertEquals(model.size(), tree.size());
            assertEquals(oldEntries, text(old.entries(), ""));
        }
    }

    /** Each level has at most 3/4 of the weight of the level above, which allows 32 levels for 10,000 entries. */
    @Test
    void staysBalancedWhenKeysComeAndGoInOrder() {
        Tree<Integer> rising = Tree.empty();
        Tree<Integer> falling = Tree.empty();
        for (int i = 0; i < 20_000; i++) {
            rising = rising.with("" + (200_000 + i), i).with("" + (190_000 + i), null);
            falling = falling.with("" + (200_000 - i), i).with("" + (210_000 - i), null);
        }
        assertEquals(10_000, rising.size());
        assertTrue(rising.height() <= 32 && falling.height() <= 32, rising.height() + " and " + falling.height());
    }
}
