package carousel.api.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.config.SectionValidator;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;

/** Creates the {@link SectionValidator}s of a bundle in a running node. */
public final class SectionValidators {
    /** The entry of a bundle that lists its validators. */
    public static final String ENTRY = "META-INF/services/" + SectionValidator.class.getName();

    private SectionValidators() {}

    /** Returns the validators that a bundle's {@link #ENTRY} names. {@code loader} is that bundle's class loader. */
    public static List<SectionValidator> load(URL entry, ClassLoader loader)
            throws IOException, ReflectiveOperationException {
        List<SectionValidator> validators = new ArrayList<>();
        try (InputStream in = entry.openStream()) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                String name = line.replaceFirst("#.*", "").strip();
                if (!name.isEmpty()) {
                    validators.add(loader.loadClass(name)
                            .asSubclass(SectionValidator.class)
                            .getConstructor()
                            .newInstance());
                }
            }
        }
        return validators;
    }
}
