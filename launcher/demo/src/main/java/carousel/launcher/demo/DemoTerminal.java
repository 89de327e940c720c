package carousel.launcher.demo;

import java.io.IOError;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.InputFlag;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp;
import org.jspecify.annotations.Nullable;

/**
 * Controls the user's terminal during the demo. It disables echo and uses the alternate screen, so that the previous
 * contents reappear afterwards. Any thread can restore the terminal; nothing is drawn after that.
 *
 * <p>Meanwhile Ctrl-C is read as a key. As a signal it would reach all foreground processes, including the script that
 * started the demo and the {@code stty} processes that JLine needs to restore the terminal.
 */
final class DemoTerminal implements DemoView {
    /**
     * The escape sequence that shows the cursor. Terminfo's "cursor_visible" is not used, because it does not restore
     * the cursor in tmux and screen.
     */
    private static final String SHOW_CURSOR = "\u001b[?25h";

    private @Nullable Terminal terminal;
    private @Nullable Attributes original;
    private @Nullable ScreenView screen;
    private boolean restored;

    /**
     * Takes control of the terminal.
     *
     * @return false if the terminal is unusable or has already been restored
     */
    synchronized boolean open() {
        if (restored) {
            return false;
        }
        try {
            // JLine's own signal handlers would terminate the process without the demo's cleanup.
            Terminal opened = TerminalBuilder.builder()
                    .system(true)
                    .dumb(false)
                    .nativeSignals(false)
                    .provider("exec")
                    .build();
            original = opened.getAttributes();
            terminal = opened;
            opened.puts(InfoCmp.Capability.enter_ca_mode);
            opened.puts(InfoCmp.Capability.cursor_invisible);
            opened.flush();
            opened.setAttributes(rawMode(original));
            screen = new ScreenView(opened);
            return true;
        } catch (IOException | IOError | IllegalStateException e) {
            restore();
            return false;
        }
    }

    private static Attributes rawMode(Attributes before) {
        Attributes keys = new Attributes(before);
        keys.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.ECHO, LocalFlag.IEXTEN, LocalFlag.ISIG), false);
        keys.setInputFlags(EnumSet.of(InputFlag.IXON, InputFlag.ICRNL, InputFlag.INLCR), false);
        keys.setControlChar(ControlChar.VMIN, 1);
        keys.setControlChar(ControlChar.VTIME, 0);
        return keys;
    }

    @Override
    public synchronized void show(List<DemoNodeState> reports, Comparison comparison) {
        if (screen != null) {
            try {
                screen.show(reports, comparison);
            } catch (IOError e) {
                return; // stty did not report the size. The next update retries.
            }
        }
    }

    @Override
    public synchronized void event(String text) {
        if (screen != null) {
            screen.event(text);
        }
    }

    /** Restores the terminal. Further calls do nothing. */
    synchronized void restore() {
        restored = true;
        Terminal opened = terminal;
        if (opened == null) {
            return;
        }
        terminal = null;
        screen = null;
        opened.writer().write(SHOW_CURSOR);
        opened.puts(InfoCmp.Capability.exit_ca_mode);
        opened.flush();
        try {
            if (original != null) {
                opened.setAttributes(original);
            }
            opened.close();
        } catch (IOException | IOError e) {
            return; // The terminal has closed, or a Ctrl-C killed the stty process that was restoring it.
        }
    }
}
