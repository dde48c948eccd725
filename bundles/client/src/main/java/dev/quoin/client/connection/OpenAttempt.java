package dev.quoin.client.connection;

/** An attempt of a call, as its {@link Endpoint} sees it. */
interface OpenAttempt {
    long started();

    /** Whether it expects a response now. A waiter for a lock does not, nor does a stream that has had one. */
    boolean awaitsResponse();

    /** Whether it has to wait for a password's hash, which is slow on purpose. */
    boolean isLogin();

    int requestBytes();

    /** Ends the attempt if its call can go on at another endpoint. */
    void abandon();
}
