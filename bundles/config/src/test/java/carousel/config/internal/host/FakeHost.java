package carousel.config.internal.host;

import carousel.api.internal.os.HostNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** A host whose names and addresses the test defines. */
public final class FakeHost implements HostSystem, HostNames {
    final Map<String, List<InetAddress>> names = new HashMap<>();
    final Map<InetAddress, String> reverseNames = new HashMap<>();
    final List<InetAddress> localAddresses = new ArrayList<>();
    private final String hostName;
    private HostNames resolver = this;

    public FakeHost(String hostName) {
        this.hostName = hostName;
    }

    public FakeHost name(String name, String... addresses) {
        names.put(name, List.of(addresses).stream().map(FakeHost::literal).toList());
        return this;
    }

    public FakeHost local(String address) {
        localAddresses.add(literal(address));
        return this;
    }

    public FakeHost reverse(String address, String name) {
        reverseNames.put(literal(address), name);
        return this;
    }

    /** Replaces the resolver. */
    public FakeHost with(HostNames other) {
        resolver = other;
        return this;
    }

    public static InetAddress literal(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public String hostName() {
        return hostName;
    }

    @Override
    public List<InetAddress> localAddresses() {
        return localAddresses;
    }

    @Override
    public HostNames names() {
        return resolver;
    }

    @Override
    public String name(InetAddress address) throws UnknownHostException {
        String name = reverseNames.get(address);
        if (name == null) {
            throw new UnknownHostException(address.getHostAddress());
        }
        return name;
    }

    @Override
    public List<InetAddress> addresses(String name) throws UnknownHostException {
        List<InetAddress> found = names.get(name);
        if (found == null) {
            throw new UnknownHostException(name);
        }
        return found;
    }

    @Override
    public OptionalLong userId(String name) {
        return switch (name) {
            case "root" -> OptionalLong.of(0);
            case "daemon" -> OptionalLong.of(1);
            default -> OptionalLong.empty();
        };
    }

    @Override
    public OptionalLong groupId(String name) {
        return name.equals("daemon") ? OptionalLong.of(1) : OptionalLong.empty();
    }
}
