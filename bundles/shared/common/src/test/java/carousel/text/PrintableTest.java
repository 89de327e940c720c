package carousel.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PrintableTest {
    private static final String TEXT = "a\tb\n\u001b[2J\u007f\u009bé";

    @Test
    void escapesControlCharacters() {
        assertEquals("a\\x09b\\x0a\\x1b[2J\\x7f\\x9bé", Printable.of(TEXT));
    }

    @Test
    void masksControlCharactersUnlessAllowed() {
        assertEquals("a?b??[2J??é", Printable.masked(TEXT));
        assertEquals("a\tb??[2J??é", Printable.maskedExcept(TEXT, "\t"));
    }

    @Test
    void truncatesOnlyLongerText() {
        assertEquals("a?b", Printable.masked("a\nb", 3));
        assertEquals("a?b...", Printable.masked("a\nbc", 3));
    }
}
