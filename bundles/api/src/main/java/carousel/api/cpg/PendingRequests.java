package carousel.api.cpg;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Matches responses to the requests that a member has sent to its group. A request completes when each of its
 * recipients has responded or left. This class is the common part of request/response protocols over process groups.
 * The protocol encodes the messages, authenticates their senders and applies timeouts.
 *
 * <p>All methods are thread-safe and do not block.
 *
 * @param <P> identifies a peer, for example a {@link GroupMember} or a node id
 * @param <R> the type of a response
 */
public final class PendingRequests<P extends Comparable<P>, R> {
    private final Executor completions;

    // The monitor of this object guards these fields and the fields of each Request.
    private final Map<Long, Request> requests = new HashMap<>();
    private Set<P> peers = Set.of();

    /**
     * Creates an instance without peers.
     *
     * @param completions completes the futures of requests. It is called with a lock held, so a direct executor is safe
     *     only if dependent actions do not block
     */
    public PendingRequests(Executor completions) {
        this.completions = completions;
    }

    /** Registers a request under an unused number. It accepts no response until {@link #expect} is called. */
    public synchronized Request open(long number) {
        Request request = new Request(number);
        requests.put(number, request);
        return request;
    }

    /** Sets the recipients of a request, and ignores those that are not peers. Does nothing for an unknown number. */
    public synchronized void expect(long number, Collection<P> recipients) {
        Request request = requests.get(number);
        if (request != null) {
            request.hasRecipients = true;
            request.unanswered.addAll(recipients);
            request.update();
        }
    }

    /**
     * Records a response. It is ignored unless the request is still waiting for this sender.
     *
     * @param response null if the sender has reported that it has no response
     */
    public synchronized void responded(long number, P sender, @Nullable R response) {
        Request request = requests.get(number);
        if (request != null && request.unanswered.remove(sender)) {
            if (response != null) {
                request.responses.put(sender, response);
            }
            request.update();
        }
    }

    /** Sets the peers that can respond. Pending requests stop waiting for any other peer, even if it rejoins later. */
    public synchronized void setPeers(Collection<P> current) {
        peers = Set.copyOf(current);
        List.copyOf(requests.values()).forEach(Request::update);
    }

    /** Returns an immutable snapshot of the peers. */
    public synchronized Set<P> peers() {
        return peers;
    }

    /** Removes all requests and fails their futures. */
    public synchronized void failAll(Throwable failure) {
        List<Request> failed = List.copyOf(requests.values());
        requests.clear();
        failed.forEach(request -> completions.execute(() -> request.result.completeExceptionally(failure)));
    }

    /** A request that is waiting for responses. Close it to stop waiting, for example after a timeout. */
    public final class Request implements AutoCloseable {
        private final long number;
        private final CompletableFuture<Map<P, R>> result = new CompletableFuture<>();
        private final Map<P, R> responses = new TreeMap<>();
        private final Set<P> unanswered = new HashSet<>();
        private boolean hasRecipients;

        private Request(long number) {
            this.number = number;
        }

        private void update() {
            unanswered.retainAll(peers);
            if (hasRecipients && unanswered.isEmpty() && requests.remove(number, this)) {
                Map<P, R> all = responses();
                completions.execute(() -> result.complete(all));
            }
        }

        /** Returns a future for the {@link #responses}, which completes when every recipient has responded or left. */
        public CompletableFuture<Map<P, R>> result() {
            return result;
        }

        /** Returns a copy of the responses so far, sorted by peer. */
        public Map<P, R> responses() {
            synchronized (PendingRequests.this) {
                return new TreeMap<>(responses);
            }
        }

        /** Returns the recipients that have neither responded nor left. */
        public Set<P> unanswered() {
            synchronized (PendingRequests.this) {
                return Set.copyOf(unanswered);
            }
        }

        /** Stops waiting for responses. If {@link #result} has not completed yet, it never will. */
        @Override
        public void close() {
            synchronized (PendingRequests.this) {
                requests.remove(number, this);
            }
        }
    }
}
