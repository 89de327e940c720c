package carousel.itests.hotswap;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Runs inside a copy of a distribution's bundle, and registers that bundle's providers with one {@link ProviderFault}. */
public final class FaultyProvider implements BundleActivator {
    private static final Set<String> DATA_METHODS = Set.of("send", "sealAll", "compress", "decompress");

    private String fault = "";
    private String transport = "";
    private File trigger = new File("");

    /** The bundle does not contain this class. */
    private static final class Absent {}

    @Override
    public void start(BundleContext context) throws ReflectiveOperationException {
        Bundle bundle = context.getBundle();
        fault = bundle.getHeaders().get("Fault");
        transport = bundle.getSymbolicName().replaceFirst(".*[.]", "");
        trigger = new File(bundle.getHeaders().get("Fault-Trigger"));
        if (fault.equals("THROWS_AT_START")) {
            throw new IllegalStateException("no settings");
        }
        for (Object provider : providers(bundle)) {
            Class<?> type = provider.getClass().getInterfaces()[0];
            context.registerService(type.getName(), wrap(type, provider), null);
        }
    }

    @Override
    public void stop(BundleContext context) {}

    private static List<?> providers(Bundle bundle) throws ReflectiveOperationException {
        Class<?> type = bundle.loadClass(bundle.getHeaders().get("Provider-Class"));
        if (type.getInterfaces().length > 0) {
            return List.of(type.getConstructor().newInstance());
        }
        Field library = bundle.loadClass(type.getPackageName() + ".LibCrypto").getDeclaredField("LIBRARY");
        Method factory = type.getDeclaredMethod("providers", String.class);
        library.setAccessible(true);
        factory.setAccessible(true);
        return (List<?>) factory.invoke(null, library.get(null));
    }

    private Object wrap(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
                    }
                    if (method.getName().equals("name")) {
                        return transport;
                    }
                    if (fault.equals("LACKS_CLASS") && method.getReturnType().isInterface()) {
                        return Absent.class;
                    }
                    if (DATA_METHODS.contains(method.getName()) && trigger.exists()) {
                        failLater();
                    }
                    if (fault.equals("WRONG_FORMAT") && method.getName().matches("send|sealAll|compress")) {
                        arguments[0] = inverted((ByteBuffer) arguments[0]);
                    }
                    try {
                        Object result = fault.equals("WRONG_FORMAT")
                                        && method.getName().matches("open|decompress")
                                        && arguments[1] instanceof ByteBuffer output
                                ? decodeInverted(method, target, arguments[0], output)
                                : method.invoke(target, arguments);
                        return method.getReturnType().isInterface() ? wrap(method.getReturnType(), result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    private void failLater() throws InterruptedException {
        if (fault.equals("THROWS_LATER")) {
            throw new UnsatisfiedLinkError("no library");
        }
        while (fault.equals("BLOCKS_LATER") && trigger.exists()) {
            Thread.sleep(100);
        }
    }

    /** Undoes the mistake of the encoder, so that the provider passes a test with itself. */
    private static Object decodeInverted(Method method, Object target, Object source, ByteBuffer output)
            throws ReflectiveOperationException {
        int start = output.position();
        Object result = method.invoke(target, source, output);
        for (int i = start; i < output.position(); i++) {
            output.put(i, (byte) ~output.get(i));
        }
        return result;
    }

    private static ByteBuffer inverted(ByteBuffer source) {
        ByteBuffer copy = ByteBuffer.allocate(source.remaining());
        for (int i = source.position(); i < source.limit(); i++) {
            copy.put((byte) ~source.get(i));
        }
        return copy.flip();
    }
}
