package carousel.benchmarks.coordination;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Makes unary gRPC calls over one unencrypted HTTP/2 connection. A complete gRPC library would take CPU time from the
 * servers that share the machine. This client has one thread, and sends concurrent calls in one system call.
 */
final class GrpcConnection {
    /** A message begins with a flag for compression and its length. */
    private static final int PREFIX_BYTES = 5;

    private record Call(CompletableFuture<ByteBuffer> result, ByteArrayOutputStream response) {}

    private final String host;
    private final Http2ConnectionHandler http2 = new Http2ConnectionHandlerBuilder()
            .server(false)
            .frameListener(new Responses())
            .build();
    private final Channel channel;
    private final ChannelHandlerContext context;

    // Confined to the event loop.
    private final Map<Integer, Call> calls = new HashMap<>();
    private boolean isFlushDue;

    GrpcConnection(String host, int port) throws InterruptedException {
        this.host = host;
        channel = new Bootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()))
                .channel(NioSocketChannel.class)
                .handler(http2)
                .connect(host, port)
                .sync()
                .channel();
        context = channel.pipeline().context(http2);
    }

    /** Calls a method, and returns the encoded response. Thread-safe. */
    CompletableFuture<ByteBuffer> call(String method, byte[] request) {
        Call call = new Call(new CompletableFuture<>(), new ByteArrayOutputStream());
        channel.eventLoop().execute(() -> send(method, request, call));
        return call.result();
    }

    private void send(String method, byte[] request, Call call) {
        int stream = http2.connection().local().incrementAndGetNextStreamId();
        calls.put(stream, call);
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method("POST")
                .scheme("http")
                .authority(host)
                .path(method)
                .add("content-type", "application/grpc")
                .add("te", "trailers");
        ByteBuf body = context.alloc().buffer(PREFIX_BYTES + request.length);
        body.writeByte(0).writeInt(request.length).writeBytes(request);
        http2.encoder().writeHeaders(context, stream, headers, 0, false, context.newPromise());
        http2.encoder()
                .writeData(context, stream, body, 0, true, context.newPromise())
                .addListener(written -> {
                    if (!written.isSuccess()) {
                        fail(stream, written.cause().toString());
                    }
                });
        if (!isFlushDue) {
            isFlushDue = true;
            channel.eventLoop().execute(() -> {
                isFlushDue = false;
                channel.flush();
            });
        }
    }

    private void fail(int stream, String reason) {
        Call call = calls.remove(stream);
        if (call != null) {
            call.result().completeExceptionally(new IOException("A gRPC call to " + host + " failed: " + reason));
        }
    }

    private final class Responses extends Http2FrameAdapter {
        @Override
        public int onDataRead(ChannelHandlerContext unused, int stream, ByteBuf data, int padding, boolean isLast) {
            Call call = calls.get(stream);
            if (call != null) {
                call.response().writeBytes(ByteBufUtil.getBytes(data));
            }
            return data.readableBytes() + padding;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext unused,
                int stream,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast) {
            if (!isLast) {
                return;
            }
            if (!headers.contains("grpc-status", "0")) {
                fail(stream, headers.toString());
                return;
            }
            Call call = calls.remove(stream);
            if (call != null) {
                call.result()
                        .complete(ByteBuffer.wrap(call.response().toByteArray()).position(PREFIX_BYTES));
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext unused, int stream, long errorCode) {
            fail(stream, "the server reset the stream with code " + errorCode);
        }
    }
}
