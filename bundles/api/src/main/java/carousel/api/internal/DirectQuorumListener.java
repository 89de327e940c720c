package carousel.api.internal;

import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A {@link QuorumListener} that is called on the thread that reports the event, which is usually the node's event loop.
 * It therefore learns of a new ring before any message of that ring is delivered, and no busy thread pool can delay a loss
 * of quorum. The first call can happen before {@link Quorum#track} returns. The callbacks must never block.
 */
@ConsumerType
public interface DirectQuorumListener extends QuorumListener {}
