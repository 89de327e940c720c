package carousel.service.cmap.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.loop.EventLoop;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/**
 * Starts an on-demand bundle when a client or a reload adds a key of its section, such as {@code maglev.mtu}. The
 * bundle then finds its keys in the map.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class KeyDemand {
    private final @Nullable CmapTrack track;

    /** The section of the last key, with its dot. Keys come in runs, and a section needs to be named only once. */
    private volatile String lastSection = ".";

    /** Watches the map. {@code demand} is null if another application hosts the node; all bundles have started then. */
    @Activate
    public KeyDemand(
            @Reference Icmap map,
            @Reference EventLoop loop,
            @Reference(target = "(carousel.demand=background)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    Consumer<String> demand) {
        if (demand == null) {
            track = null;
            return;
        }
        track = map.trackAll("", Set.of(CmapEvent.Kind.ADD), loop::tryExecute, event -> added(event.key(), demand));
        for (String key : map.entries("").keySet()) {
            added(key, demand);
        }
    }

    private void added(String key, Consumer<String> demand) {
        int dot = key.indexOf('.');
        // Most keys are counters, which are added by the hundred while the node starts.
        if (dot > 0 && !key.startsWith("runtime.") && !key.startsWith(lastSection)) {
            lastSection = key.substring(0, dot + 1);
            demand.accept(key.substring(0, dot));
        }
    }

    @Deactivate
    void deactivate() {
        if (track != null) {
            track.close();
        }
    }
}
