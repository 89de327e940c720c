package carousel.itests.embedding;

import carousel.embedded.Carousel;
import carousel.embedded.LoopbackCluster;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Loads an application and the library as a servlet container does, and exits once both have been unloaded. */
public final class ReloadingServer {
    private ReloadingServer() {}

    /** Argument: the library's jar, which must not be on the class path. */
    public static void main(String[] arguments) throws Exception {
        WeakReference<ClassLoader> loader = deploy(Path.of(arguments[0]));
        // Java 17 caches the component type of the last record whose methods it has linked, in any class loader.
        System.out.println(new Stopped("application").describe());
        while (!loader.refersTo(null)) {
            Thread.sleep(500);
            System.gc();
        }
        System.out.println("unloaded");
    }

    private record Stopped(String name) {
        String describe() {
            return new HashSet<>(List.of(this, new Stopped(name))).toString();
        }
    }

    private static WeakReference<ClassLoader> deploy(Path library) throws Exception {
        URL[] path = {
            library.toUri().toURL(),
            ReloadingServer.class.getProtectionDomain().getCodeSource().getLocation()
        };
        // The loader stays open, because a thread may still load a class while it exits.
        URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader());
        Runnable application = (Runnable) loader.loadClass(ReloadingServer.class.getName() + "$Application")
                .getConstructor()
                .newInstance();
        // The second loader shares the library with the first, as after a restart by Spring Boot's devtools.
        for (ClassLoader context : List.of(loader, new URLClassLoader(new URL[0], loader))) {
            Thread deployer = new Thread(application);
            deployer.setContextClassLoader(context);
            deployer.start();
            deployer.join();
            System.out.println("threads left: "
                    + Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> context.equals(thread.getContextClassLoader()))
                            .map(Thread::getName)
                            .toList());
        }
        return new WeakReference<>(loader);
    }

    public static final class Application implements Runnable {
        @Override
        public void run() {
            try (LoopbackCluster cluster = Carousel.loopback(1)) {
                CompletableFuture<ClassLoader> ofListener = new CompletableFuture<>();
                cluster.node(1)
                        .leaderElection("jobs")
                        .join(term -> ofListener.complete(Thread.currentThread().getContextClassLoader()));
                System.out.println("own loader: "
                        + ofListener.join().equals(Thread.currentThread().getContextClassLoader()));
            }
        }
    }
}
