package carousel.launcher.archive;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.felix.framework.BundleRevisionImpl;
import org.apache.felix.framework.cache.BundleArchive;
import org.apache.felix.framework.cache.BundleArchiveRevision;
import org.apache.felix.framework.cache.BundleCache;
import org.apache.felix.framework.cache.Content;
import org.apache.felix.framework.util.FelixConstants;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reuses the manifests that Felix has parsed in the training run of {@code carousel-archive}. They are a file in the
 * framework's cache directory, where each is found by the checksum of the manifest in the jar.
 *
 * <p>Felix has no API for a parsed manifest. So when it reloads a bundle from its cache, it gets only the headers that
 * are quick to parse, and this class then adds the rest. Felix parses the manifest of a deployed or updated bundle
 * as usual. {@code SavedManifestsTest} fails if a new version of Felix breaks that.
 */
public final class SavedManifests {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    static final String FILE_NAME = "manifests";

    private final Framework framework;

    /** The manifests of which Felix has only the basic headers, by bundle id. */
    private final Map<Long, ParsedManifest> incomplete = new HashMap<>();

    /** @param framework a framework that is not yet initialised */
    public SavedManifests(Framework framework) {
        this.framework = framework;
    }

    /** Saves the parsed manifests of the installed bundles. Logs a failure. */
    static void save(BundleContext system) {
        Map<Long, List<?>> manifests = new HashMap<>();
        for (Bundle bundle : system.getBundles()) {
            BundleRevisionImpl revision = (BundleRevisionImpl) bundle.adapt(BundleRevision.class);
            // Felix attaches an extension bundle during its initialisation, which needs the whole manifest.
            if (bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID && !revision.isExtension()) {
                Long key = key(revision.getContent());
                // A manifest from before OSGi R4 has implicit imports, so its headers cannot be split.
                if (key != null && "2".equals(revision.getManifestVersion())) {
                    manifests.put(key, ParsedManifest.values(revision));
                }
            }
        }
        try {
            Path file = Path.of(system.getProperty(Constants.FRAMEWORK_STORAGE), FILE_NAME);
            Files.write(file, ValueTable.encode(List.of(javaVersion(), manifests)));
        } catch (IOException e) {
            LOGGER.warn("The parsed manifests are not saved, so nodes start more slowly: {}", e.toString());
        }
    }

    /**
     * Makes the framework's initialisation use the saved manifests. If they are missing or unusable, Felix parses every
     * manifest. Call {@link #complete} directly after the initialisation.
     *
     * @param cache the framework's cache directory
     */
    @SuppressWarnings("unchecked") // Felix declares the field with this type.
    public void offer(Path cache) {
        Path file = cache.resolve(FILE_NAME);
        try (InputStream in = new FileInputStream(file.toFile())) {
            List<?> saved = ValueTable.decode(in.readAllBytes());
            if (!javaVersion().equals(saved.get(0))) {
                throw new IOException("it was saved by another Java version");
            }
            var unusedMethod = indexMethod(); // Fail now, while Felix can still parse the manifests itself.
            Map<String, Object> properties = (Map<String, Object>)
                    field(framework.getClass(), "m_configMutableMap").get(framework);
            properties.put(FelixConstants.FRAMEWORK_BUNDLECACHE_IMPL, new Cache((Map<?, ?>) saved.get(1)));
        } catch (ReflectiveOperationException e) {
            LOGGER.warn("{} cannot be applied, so the manifests are parsed again", file, e);
        } catch (Exception e) {
            // If the cache directory is unusable, Felix reports that when it opens the directory itself.
            LOGGER.debug("{} is not used: {}", file, e.getMessage());
        }
    }

    /**
     * Adds the saved capabilities and requirements to the bundles. Call it before any bundle is resolved.
     *
     * @return the number of saved manifests that were used
     */
    public int complete() throws BundleException {
        if (incomplete.isEmpty()) {
            return 0;
        }
        int count = 0;
        try {
            Object resolver = get("getResolver");
            Method index = indexMethod();
            for (Bundle bundle : framework.getBundleContext().getBundles()) {
                ParsedManifest manifest = incomplete.remove(bundle.getBundleId());
                if (manifest != null) {
                    BundleRevision revision = bundle.adapt(BundleRevision.class);
                    manifest.complete((BundleRevisionImpl) revision);
                    index.invoke(resolver, revision);
                    count++;
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new BundleException("the saved manifests cannot be applied", e);
        }
        return count;
    }

    /** Returns the Java version, which selects the manifest of a multi-release jar. */
    private static String javaVersion() {
        return System.getProperty("java.specification.version");
    }

    /** Returns the length and checksum of a jar's manifest as one number, or null if it has none. */
    private static @Nullable Long key(Content jar) {
        byte[] manifest = jar.getEntryAsBytes("META-INF/MANIFEST.MF");
        return manifest == null
                ? null
                : ((long) manifest.length << Integer.SIZE) | ValueTable.checksum(manifest, manifest.length);
    }

    /** Returns the method that makes the resolver index the capabilities of a revision again. */
    private Method indexMethod() throws ReflectiveOperationException {
        return SavedResolution.method(get("getResolver"), "addRevision", BundleRevision.class);
    }

    private Object get(String getter) throws ReflectiveOperationException {
        return SavedResolution.method(framework, getter).invoke(framework);
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Felix's own bundle cache, except that it reloads each known jar with a {@link BasicRevision}. */
    private final class Cache extends BundleCache {
        private Map<?, ?> saved;

        Cache(Map<?, ?> saved) throws Exception {
            super((org.apache.felix.framework.Logger) get("getLogger"), (Map<?, ?>) get("getConfig"));
            this.saved = saved;
        }

        @Override
        public BundleArchive[] getArchives(ModuleConnector connector) throws Exception {
            BundleArchive[] archives = super.getArchives(connector);
            try {
                Field revisions = field(BundleArchive.class, "m_revisions");
                for (BundleArchive archive : archives) {
                    substitute(archive, revisions);
                }
            } catch (ReflectiveOperationException e) {
                LOGGER.warn("The saved manifests cannot be applied, so they are parsed again", e);
            }
            saved = Map.of();
            return archives;
        }

        @SuppressWarnings("unchecked") // Felix declares the field with this type.
        private void substitute(BundleArchive archive, Field field) throws Exception {
            Long key = key(archive.getCurrentRevision().getContent());
            if (key != null
                    && saved.get(key) instanceof List<?> values
                    && archive.getPersistentState() != Bundle.UNINSTALLED
                    && !archive.isRemovalPending()) {
                var revisions = (SortedMap<Long, BundleArchiveRevision>) field.get(archive);
                ParsedManifest manifest = new ParsedManifest(values);
                BundleArchiveRevision jar = archive.getCurrentRevision();
                revisions.put(revisions.lastKey(), new BasicRevision(revisions, jar, manifest));
                incomplete.put(archive.getId(), manifest);
            }
        }
    }

    /** Replaces a jar's revision until Felix has requested the headers once, and returns only the basic ones. */
    private static final class BasicRevision extends BundleArchiveRevision {
        private final SortedMap<Long, BundleArchiveRevision> revisions;
        private final BundleArchiveRevision jar;
        private final ParsedManifest manifest;

        BasicRevision(
                SortedMap<Long, BundleArchiveRevision> revisions, BundleArchiveRevision jar, ParsedManifest manifest)
                throws Exception {
            super(jar.getLogger(), jar.getConfig(), jar.getRevisionRootDir(), jar.getLocation());
            this.revisions = revisions;
            this.jar = jar;
            this.manifest = manifest;
        }

        @Override
        public Map<String, Object> getManifestHeader() {
            revisions.put(revisions.lastKey(), jar);
            return manifest.basicHeaders();
        }

        @Override
        public Content getContent() throws Exception {
            return jar.getContent();
        }

        @Override
        protected void close() {
            // Felix requests the headers first, so it closes the jar's own revision.
        }
    }
}
