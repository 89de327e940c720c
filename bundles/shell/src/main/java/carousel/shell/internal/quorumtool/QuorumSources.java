package carousel.shell.internal.quorumtool;

import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.text.command.CommandFailure;
import org.jspecify.annotations.Nullable;

/** The services that quorumtool queries. Each is null if it is not available. */
record QuorumSources(
        @Nullable Cmap cmap,
        @Nullable Quorum quorum,
        @Nullable Votequorum votequorum,
        @Nullable Cfg cfg,
        @Nullable Node node) {
    /** Returns the cmap service, which holds the quorum provider's name and the node names. */
    Cmap requiredCmap() throws CommandFailure {
        return required(cmap, "Cannot initialize CMAP service");
    }

    Quorum requiredQuorum() throws CommandFailure {
        return required(quorum, "Cannot initialize QUORUM service");
    }

    Votequorum requiredVotequorum() throws CommandFailure {
        return required(votequorum, "Cannot initialise VOTEQUORUM service");
    }

    /** Returns the service that supplies the nodes' addresses. */
    Cfg requiredCfg() throws CommandFailure {
        return required(cfg, "Cannot initialise CFG service");
    }

    private static <T> T required(@Nullable T service, String message) throws CommandFailure {
        if (service == null) {
            throw new CommandFailure(message);
        }
        return service;
    }
}
