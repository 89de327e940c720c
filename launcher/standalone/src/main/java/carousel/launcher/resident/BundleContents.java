package carousel.launcher.resident;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import org.apache.felix.framework.BundleRevisionImpl;
import org.apache.felix.framework.cache.Content;
import org.apache.felix.framework.util.MultiReleaseContent;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Felix load the classes of a bundle from memory.
 *
 * <p>OSGi has no hook for this: a weaving hook runs after the read, and OSGi Connect does not cover bundles that are
 * installed or updated from a stream. So this class replaces the elements of the bundle's class path inside Felix.
 * {@code BundleContentsTest} fails if a new version of Felix breaks that.
 */
final class BundleContents {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private BundleContents() {}

    /** Copies the class path of a resolved bundle, including fragments and embedded jars. Logs a failure. */
    static void keepInMemory(Bundle bundle) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (!(revision instanceof BundleRevisionImpl)
                || bundle.getBundleId() == 0
                || (revision.getTypes() & BundleRevision.TYPE_FRAGMENT) != 0) {
            return;
        }
        try {
            List<Content> path = contentPath(revision);
            for (int i = 0; i < path.size(); i++) {
                path.set(i, inMemory(path.get(i)));
            }
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            LOGGER.warn(
                    "The classes of bundle {} are not kept in memory, so a stalled disk may stop the node: {}",
                    bundle.getSymbolicName(),
                    e.toString());
        }
    }

    @SuppressWarnings("unchecked") // getContentPath() is declared to return List<Content>
    private static List<Content> contentPath(BundleRevision revision) throws ReflectiveOperationException {
        Method method = BundleRevisionImpl.class.getDeclaredMethod("getContentPath");
        method.setAccessible(true);
        return (List<Content>) method.invoke(revision);
    }

    private static Content inMemory(Content content) throws IOException, ReflectiveOperationException {
        if (content instanceof MultiReleaseContent) {
            Field jar = MultiReleaseContent.class.getDeclaredField("m_content");
            jar.setAccessible(true);
            return MultiReleaseContent.wrap(
                    Integer.toString(Runtime.version().feature()), inMemory((Content) jar.get(content)));
        }
        return content instanceof MemoryContent ? content : MemoryContent.of(content);
    }
}
