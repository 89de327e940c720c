package carousel.cluster.internal.protocol;

import carousel.api.config.ChangeEffect;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/** One node's result of validating a change. The coordinator compares the results of all nodes. */
public record Findings(List<ChangeEffect> effects, List<Rejection> rejections) implements ClusterCodec.Writer {
    public static final Findings NONE = new Findings(List.of(), List.of());

    /**
     * Valid settings that one host cannot use.
     *
     * @param subject the same on all nodes, such as "application web"
     * @param isNew false if the host rejects the running configuration for the same reason
     */
    public record Rejection(String subject, String reason, boolean isNew) {}

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeShort(effects.size());
        for (ChangeEffect effect : effects) {
            ClusterCodec.writeBytes(out, Bytes.of(effect.description()));
            out.writeBoolean(effect.isDisruptive());
        }
        out.writeShort(rejections.size());
        for (Rejection rejection : rejections) {
            ClusterCodec.writeBytes(out, Bytes.of(rejection.subject()));
            ClusterCodec.writeBytes(out, Bytes.of(rejection.reason()));
            out.writeBoolean(rejection.isNew());
        }
    }

    static Findings read(DataInputStream in) throws IOException {
        return new Findings(
                ClusterCodec.readList(in, data -> new ChangeEffect(ClusterCodec.readText(data), data.readBoolean())),
                ClusterCodec.readList(
                        in,
                        data -> new Rejection(
                                ClusterCodec.readText(data), ClusterCodec.readText(data), data.readBoolean())));
    }
}
