package carousel.itest.growth;

import static carousel.api.cmap.CmapMap.ICMAP;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The command {@code growth:keys}, which uses cmap. */
@Component(
        service = KeyJobs.class,
        immediate = true,
        property = {"osgi.command.scope=growth", "osgi.command.function=keys"})
public final class KeyJobs {
    private static final String PREFIX = "growth.";
    private static final CmapValue VALUE = CmapValue.of("value");

    private final Cmap cmap;
    private final List<CmapTrack> tracks = new ArrayList<>();
    private final Semaphore additions = new Semaphore(0);

    @Activate
    public KeyJobs(@Reference Cmap cmap) {
        this.cmap = cmap;
    }

    public int keys(String job, int size) throws InterruptedException {
        return switch (job) {
            case "set" ->
                Calls.all(size, i -> cmap.set(ICMAP, PREFIX + i, VALUE)).size();
            case "get" -> Collections.frequency(Calls.all(size, i -> cmap.get(ICMAP, PREFIX + i)), VALUE);
            case "list" -> Calls.result(cmap.entries(ICMAP, PREFIX)).size();
            case "track" -> {
                for (int i = 0; i < size; i++) {
                    tracks.add(cmap.track(ICMAP, PREFIX + i, Set.of(CmapEvent.Kind.ADD), _ -> additions.release()));
                }
                yield tracks.size();
            }
            case "delete" ->
                Calls.all(size, i -> cmap.delete(ICMAP, PREFIX + i)).size();
            case "notify" -> Calls.events(additions, keys("set", size));
            case "untrack" -> {
                tracks.forEach(CmapTrack::close);
                tracks.clear();
                yield keys("delete", size);
            }
            default -> throw new IllegalArgumentException("Unknown job: " + job);
        };
    }
}
