package carousel.knet.internal.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Duplicates are detected, and new packets are not mistaken for duplicates (knet-wire 3.4). */
class DuplicateWindowTest {
    private final DuplicateWindow window = new DuplicateWindow();

    private boolean isNew(int sequence) {
        window.moveTo(sequence);
        return !window.contains(sequence);
    }

    private boolean isNewFragment(int sequence) {
        window.moveTo(sequence);
        return !window.containsFragment(sequence);
    }

    private boolean take(int sequence) {
        boolean isNew = isNew(sequence);
        if (isNew) {
            window.markSeen(sequence);
        }
        return isNew;
    }

    @Test
    void firstPacketSetsTheReference() {
        assertTrue(take(40_000));
        assertEquals(40_000, window.reference());
        assertFalse(take(40_000));
    }

    @Test
    void acceptsEachNumberOnceAcrossTwoWraparounds() {
        int last = 0;
        for (int i = 0; i < 2 * 65_535; i++) {
            last = last == 65_535 ? 1 : last + 1;
            assertTrue(take(last), "number " + last);
            int late = last > 100 ? last - 100 : last;
            assertFalse(take(late), "late " + late);
        }
    }

    @Test
    void unmarkedNumberStaysNew() {
        assertTrue(isNew(5));
        assertTrue(isNew(5));
        assertTrue(take(5));
        assertFalse(take(5));
    }

    @Test
    void windowCoversThe4095PreviousNumbers() {
        take(20_000);
        assertTrue(take(15_905));
        assertFalse(take(15_904));
        assertEquals(20_000, window.reference());
    }

    @Test
    void olderNumberResetsTheWindow() {
        take(20_000);
        assertTrue(take(15_903));
        assertEquals(15_903, window.reference());
        assertTrue(take(20_000));
    }

    @Test
    void jumpOf4096OrMoreClearsTheWindow() {
        take(10_000);
        take(9_999);
        assertTrue(take(14_096));
        assertTrue(take(10_001));
        take(30_000);
        assertEquals(30_000, window.reference());
        assertTrue(take(29_999));
    }

    @Test
    void tracksFragmentsSeparately() {
        take(7);
        assertTrue(isNewFragment(7));
        window.markSeenFragment(7);
        assertFalse(isNewFragment(7));
        window.reset(0);
        assertTrue(isNewFragment(7));
        assertTrue(isNew(7));
    }
}
