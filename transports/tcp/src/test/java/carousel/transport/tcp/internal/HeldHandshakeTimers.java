package carousel.transport.tcp.internal;

import carousel.api.loop.LoopTimer;
import carousel.loop.NettyEventLoop;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Lets handshake timeouts expire only when the test says so. All other timers run in real time. */
final class HeldHandshakeTimers {
    private final NettyEventLoop realLoop;
    private final Set<Timer> held = new LinkedHashSet<>();
    private boolean isHolding = true;

    HeldHandshakeTimers(NettyEventLoop realLoop) {
        this.realLoop = realLoop;
    }

    /** Returns the event loop to open an endpoint on. */
    NettyEventLoop loop() {
        InvocationHandler handler =
                (proxy, method, arguments) -> method.getName().equals("newTimer")
                        ? new Timer(realLoop.newTimer((Runnable) arguments[0]))
                        : method.invoke(realLoop, arguments);
        return (NettyEventLoop)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {NettyEventLoop.class}, handler);
    }

    /** Lets the pending handshakes time out, and gives later ones their real timeout. Call it on the event loop. */
    void expire() {
        isHolding = false;
        List.copyOf(held).forEach(timer -> timer.start(0));
    }

    private final class Timer implements LoopTimer {
        private final LoopTimer real;

        Timer(LoopTimer real) {
            this.real = real;
        }

        @Override
        public void start(long delayNanos) {
            cancel();
            if (isHolding && delayNanos == TcpConnection.HANDSHAKE_TIMEOUT_NANOS) {
                held.add(this);
            } else {
                real.start(delayNanos);
            }
        }

        @Override
        public void cancel() {
            held.remove(this);
            real.cancel();
        }

        @Override
        public boolean isRunning() {
            return held.contains(this) || real.isRunning();
        }
    }
}
