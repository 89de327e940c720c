package carousel.blocks.internal.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The tree grows and shrinks again. With the most keys, it has three levels. */
    @ParameterizedTest
    @ValueSource(ints = {20, 60, 500, 3000})
    void behavesLikeTreeMapAndKeepsOldVersions(int keys) {
        Random random = new Random(1);
        Tree<Integer> tree = Tree.empty();
        TreeMap<String, Integer> model = new TreeMap<>();
        for (int round = 0; round < 200; round++) {
            Tree<Integer> old = tree;
            List<String> oldEntries = text(model.entrySet(), "");
            for (int i = 0; i < 20 + keys / 5; i++) {
                String key = Integer.toString(random.nextInt(keys));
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

    /** A node has 8 to 32 slots and the root at least two, so 10,000 entries need two to four levels below the root. */
    @Test
    void staysBalancedWhenKeysComeAndGoInOrder() {
        Tree<Integer> rising = Tree.empty();
        Tree<Integer> falling = Tree.empty();
        for (int i = 0; i < 20_000; i++) {
            rising = rising.with("" + (200_000 + i), i).with("" + (190_000 + i), null);
            falling = falling.with("" + (200_000 - i), i).with("" + (210_000 - i), null);
        }
        assertEquals(10_000, rising.size());
        for (Tree<Integer> tree : List.of(rising, falling)) {
            assertTrue(tree.height() >= 2 && tree.height() <= 4, "height " + tree.height());
        }
    }

    @Test
    void findsEveryEntryWhileItShrinksFromFourLevelsToOne() {
        List<String> keys = new ArrayList<>();
        Tree<Integer> tree = Tree.empty();
        for (int i = 100_000; i < 140_000; i++) {
            keys.add("" + i);
            tree = tree.with("" + i, i);
        }
        assertEquals(3, tree.height());
        Collections.shuffle(keys, new Random(1));
        for (String key : keys) {
            Map.Entry<String, Integer> entry = Map.entry(key, Integer.valueOf(key));
            assertEquals(entry, tree.entries(key).iterator().next());
            tree = tree.with(key, null);
            assertFalse(tree.entries(key).iterator().hasNext(), key);
        }
        assertEquals(List.of(0, 0), List.of(tree.size(), tree.height()));
    }
}
