package carousel.satellite.link;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.TreeMap;

/** Encodes and decodes calls and their results: a kind byte, followed by that kind's fields. */
final class CallFields {
    private static final int MIN_ENTRY_BYTES = 6;
    private static final int MIN_NODE_BYTES = 25;

    private CallFields() {}

    static void put(ByteBuf out, Call call) {
        switch (call) {
            case Call.Get get -> putKey(out.writeByte(0), get.map(), get.key());
            case Call.Put put -> {
                CmapValue value = put.value();
                putKey(out.writeByte(1), put.map(), put.key());
                out.writeBoolean(value != null);
                if (value != null) {
                    FrameFields.putValue(out, value);
                }
            }
            case Call.Adjust adjust -> {
                putKey(out.writeByte(2), adjust.map(), adjust.key());
                out.writeInt(adjust.step());
            }
            case Call.Entries entries -> putKey(out.writeByte(3), entries.map(), entries.prefix());
            case Call.Track track -> {
                putKey(out.writeByte(4), track.map(), track.key());
                out.writeInt(track.track()).writeBoolean(track.isPrefix()).writeByte(track.kinds());
            }
            case Call.Untrack untrack -> out.writeByte(5).writeInt(untrack.track());
            case Call.Votes votes -> out.writeByte(6).writeInt(votes.nodeId());
            case Call.Addresses addresses -> out.writeByte(8).writeInt(addresses.nodeId());
            default -> out.writeByte(7);
        }
    }

    static Call call(ByteBuf in) {
        byte kind = in.readByte();
        return switch (kind) {
            case 0 -> new Call.Get(map(in), FrameFields.text(in));
            case 1 -> new Call.Put(map(in), FrameFields.text(in), in.readBoolean() ? FrameFields.value(in) : null);
            case 2 -> new Call.Adjust(map(in), FrameFields.text(in), in.readInt());
            case 3 -> new Call.Entries(map(in), FrameFields.text(in));
            case 4 -> {
                CmapMap map = map(in);
                String key = FrameFields.text(in);
                yield new Call.Track(in.readInt(), map, key, in.readBoolean(), in.readByte());
            }
            case 5 -> new Call.Untrack(in.readInt());
            case 6 -> new Call.Votes(in.readInt());
            case 7 -> new Call.Nodes();
            case 8 -> new Call.Addresses(in.readInt());
            default -> throw new IllegalArgumentException("unknown request kind " + kind);
        };
    }

    private static void putKey(ByteBuf out, CmapMap map, String key) {
        out.writeByte(map.number());
        FrameFields.putText(out, key);
    }

    private static CmapMap map(ByteBuf in) {
        return FrameFields.constant(CmapMap.values(), CmapMap::number, in.readByte());
    }

    static void put(ByteBuf out, Result result) {
        switch (result) {
            case Result.Failed failed -> {
                out.writeByte(0).writeInt(failed.status().number());
                FrameFields.putText(out, failed.reason());
            }
            case Result.Value value -> FrameFields.putValue(out.writeByte(2), value.value());
            case Result.Keys keys -> {
                out.writeByte(3).writeInt(keys.entries().size());
                keys.entries().forEach((key, value) -> {
                    FrameFields.putText(out, key);
                    FrameFields.putValue(out, value);
                });
            }
            case Result.Votes votes -> VoteFields.putInfo(out.writeByte(4), votes.info());
            case Result.Nodes nodes -> {
                out.writeByte(5).writeInt(nodes.nodes().size());
                nodes.nodes().forEach(node -> VoteFields.putNode(out, node));
            }
            case Result.Addresses addresses -> {
                out.writeByte(6).writeInt(addresses.addresses().size());
                addresses.addresses().forEach(address -> FrameFields.putBytes(out, address.getAddress()));
            }
            default -> out.writeByte(1);
        }
    }

    static Result result(ByteBuf in) {
        byte kind = in.readByte();
        return switch (kind) {
            case 0 -> new Result.Failed(status(in.readInt()), FrameFields.text(in));
            case 1 -> new Result.Done();
            case 2 -> new Result.Value(FrameFields.value(in));
            case 3 -> {
                TreeMap<String, CmapValue> entries = new TreeMap<>();
                for (int left = FrameFields.count(in, MIN_ENTRY_BYTES); left > 0; left--) {
                    entries.put(FrameFields.text(in), FrameFields.value(in));
                }
                yield new Result.Keys(entries);
            }
            case 4 -> new Result.Votes(VoteFields.info(in));
            case 5 -> new Result.Nodes(FrameFields.list(in, MIN_NODE_BYTES, VoteFields::node));
            case 6 ->
                new Result.Addresses(FrameFields.list(in, Integer.BYTES, rest -> address(FrameFields.bytes(rest))));
            default -> throw new IllegalArgumentException("unknown response kind " + kind);
        };
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an address has " + bytes.length + " bytes, expected 4 or 16", e);
        }
    }

    private static CorosyncStatus status(int number) {
        for (CorosyncStatus status : CorosyncStatus.values()) {
            if (status.number() == number) {
                return status;
            }
        }
        return CorosyncStatus.LIBRARY;
    }
}
