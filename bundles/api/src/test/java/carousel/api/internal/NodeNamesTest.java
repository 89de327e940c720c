package carousel.api.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
    private final NodeNames names = new NodeNames(Map.of(1, "db1", 2, "db3", 4, ""));

    @Test
    void putsTheNameBeforeTheId() {
        assertEquals("db3", names.name(2));
        assertEquals("db3 (id 2)", names.describe(2));
    }

    @Test
    void usesTheUnsignedIdOfANodeWithoutAName() {
        assertEquals("node 4", names.describe(4));
        assertEquals("node 4294967295", names.name(-1));
    }

    @Test
    void listsNodesInTheOrderOfTheirIds() {
        assertEquals("db1, db3, node 4294967295", names.list(List.of(-1, 2, 1)));
    }
}
