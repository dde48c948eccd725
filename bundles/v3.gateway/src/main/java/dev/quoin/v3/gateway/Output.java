package dev.quoin.v3.gateway;

/** Where the JSON of one call goes. Used on the connection's event loop. */
interface Output {

    /**
     * Writes a piece of a response; false if the caller should wait for {@link #onWritable}.
     *
     * @param last whether the piece completes the response
     */
    boolean write(byte[] piece, boolean last);

    /** Runs a task once when the client takes more, or is gone. */
    void onWritable(Runnable task);

    /** Ends after the last response. */
    void end();

    /** Ends with an error. The status is used only if nothing has been written. */
    void fail(int httpStatus, String json);
}
