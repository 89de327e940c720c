package carousel.benchmarks.coordination;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** A client of one etcd server. The field numbers are those of etcd's {@code rpc.proto} and {@code v3lock.proto}. */
final class EtcdStore implements Store {
    private static final int PORT = 2379;
    private static final long LEASE_SECONDS = 86_400;
    private static final byte[] LOCK_NAME = "lock".getBytes(StandardCharsets.UTF_8);

    private final GrpcConnection connection;
    private long lease;
    private volatile byte[] heldKey = {};

    EtcdStore(String address) throws InterruptedException {
        connection = new GrpcConnection(address, PORT);
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return call(
                "/etcdserverpb.KV/Put",
                new Protobuf().add(1, key.getBytes(StandardCharsets.UTF_8)).add(2, value));
    }

    /** A range request is linearizable unless it sets the field {@code serializable}. */
    @Override
    public CompletableFuture<byte[]> get(String key) {
        return call("/etcdserverpb.KV/Range", new Protobuf().add(1, key.getBytes(StandardCharsets.UTF_8)))
                .thenApply(response -> Protobuf.bytes(ByteBuffer.wrap(Protobuf.bytes(response, 2)), 5));
    }

    @Override
    public CompletableFuture<?> acquire() {
        if (lease == 0) {
            lease = Protobuf.number(
                    call("/etcdserverpb.Lease/LeaseGrant", new Protobuf().add(1, LEASE_SECONDS))
                            .join(),
                    2);
        }
        return call("/v3lockpb.Lock/Lock", new Protobuf().add(1, LOCK_NAME).add(2, lease))
                .thenAccept(response -> heldKey = Protobuf.bytes(response, 2));
    }

    @Override
    public CompletableFuture<?> release() {
        return call("/v3lockpb.Lock/Unlock", new Protobuf().add(1, heldKey));
    }

    @Override
    public boolean isLeader() {
        ByteBuffer status =
                call("/etcdserverpb.Maintenance/Status", new Protobuf()).join();
        long member = Protobuf.number(ByteBuffer.wrap(Protobuf.bytes(status, 1)), 2);
        return Protobuf.number(status, 4) == member;
    }

    private CompletableFuture<ByteBuffer> call(String method, Protobuf request) {
        return connection.call(method, request.encode());
    }
}
