package endurance;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** A bundle that leaks each resource every two seconds. The endurance test must find all of them. */
public final class Leak extends TimerTask implements BundleActivator {
    private final List<Object> leaked = new ArrayList<>();
    private final Timer timer = new Timer(true);

    @Override
    public void start(BundleContext context) {
        timer.schedule(this, 0, 2000);
    }

    @Override
    public void run() {
        leaked.add(new byte[64 << 10]);
        leaked.add(ByteBuffer.allocateDirect(256 << 10));
        leaked.add(new Timer(true));
        try {
            FileOutputStream file = new FileOutputStream(File.createTempFile("leak", null, new File("/tmp")));
            file.write(new byte[32 << 10]);
            leaked.add(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void stop(BundleContext context) {
        timer.cancel();
    }
}
