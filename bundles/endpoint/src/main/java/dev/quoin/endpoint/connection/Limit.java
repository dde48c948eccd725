package dev.quoin.endpoint.connection;

/** The limits at which a listener refuses a connection or a request. Their names are the values of a metric's label. */
public enum Limit {
    CONNECTIONS,
    OPEN_FILES,
    HANDSHAKE_TIME,
    NAME_LOOKUPS,
    IDLE_TIME,
    PINGS,
    CONTROL_FRAMES,
    STREAMS,
    PIPELINE,
    HEADER_SIZE,
    REQUEST_SIZE,
    REQUEST_STALL,
    RESPONSE_STALL,
    SPOOL
}
