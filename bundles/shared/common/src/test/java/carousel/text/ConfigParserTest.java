package carousel.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tests of bundles/config compare the errors with Corosync's. */
class ConfigParserTest {
    private static List<ConfigLine> parse(String bytes) {
        List<ConfigLine> lines = new ArrayList<>();
        new ConfigParser(bytes.getBytes(ISO_8859_1)).forEachRemaining(lines::add);
        return lines;
    }

    @Test
    void givesEachLineItsPositionAndSection() {
        assertEquals(
                List.of("0 OTHER ", "1 OPEN a", "2 OPEN a.b", "3 ITEM a.b.key=x: y", "4 CLOSE a.b.", "5 CLOSE a."),
                parse("# a {\r\na: {\n b{\n\tkey : x: y \r\n }\n}").stream()
                        .map(line -> line.index() + " " + line.kind() + " " + line.path()
                                + (line.value().isEmpty() ? "" : "=" + line.value()))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "\u00a0\u00c2\u00a0x\u00a0 \u00c2\u00a0\u00a0, x",
        "\u00c3\u00a0, \u00e0",
        "\u00c3\u00a0\u00a0, \u00e0",
        "x\u00e9\u00a0, x\ufffd",
        "x\u00c2\u00a0y, x\u00a0y"
    })
    void removesNoBreakSpacesAroundAValueButKeepsLetters(String bytes, String value) {
        assertEquals(value, parse("key: " + bytes).getFirst().value());
    }

    @Test
    void keepsEveryByteOfAnyFile() {
        String alphabet = "\n\n\r\0 \t{}:#a\u00a0\u00a0\u00c2\u00c3\u00e9\u00ed\u00f0\u00ff";
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            String file = random.ints(random.nextInt(20), 0, alphabet.length())
                    .mapToObj(index -> alphabet.substring(index, index + 1))
                    .collect(Collectors.joining());
            assertEquals(file, parse(file).stream().map(ConfigLine::bytes).collect(Collectors.joining()));
        }
    }
}
