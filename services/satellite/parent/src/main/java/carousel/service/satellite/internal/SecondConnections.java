package carousel.service.satellite.internal;

/**
 * Passes the events of connections that serve no satellite yet to their owner. Such a connection is a spare one, may be
 * awaited by a move, or replaces one with earlier credentials. Use it on the event loop only.
 */
record SecondConnections(Standbys standbys, Arrivals arrivals, Renewals renewals)
        implements SatelliteConnection.StandbyListener {
    @Override
    public void standingBy(SatelliteConnection connection) {
        if (standbys.contains(connection)) {
            standbys.ready(connection);
            arrivals.standingBy(connection.satellite().nodeId());
        } else {
            renewals.standingBy(connection);
        }
    }

    @Override
    public void responded(SatelliteConnection connection) {
        if (standbys.contains(connection)) {
            arrivals.responded(connection.satellite().nodeId());
        } else {
            renewals.responded(connection);
        }
    }

    @Override
    public void renewalRequested(SatelliteConnection connection) {
        if (connection.isMember()) {
            renewals.add(connection);
        }
    }

    void lost(SatelliteConnection connection, String reason) {
        if (standbys.contains(connection)) {
            standbys.lost(connection, reason);
            arrivals.lost(connection.satellite().nodeId(), reason);
        } else {
            renewals.lost(connection, reason);
        }
    }
}
