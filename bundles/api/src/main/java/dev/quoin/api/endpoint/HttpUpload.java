package dev.quoin.api.endpoint;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the body of a request in parts, as they arrive. The endpoint calls the methods in order on one event loop,
 * so they must not block.
 */
@ConsumerType
public interface HttpUpload {

    /**
     * Receives the next part of the body. The implementation may keep the array.
     *
     * @param resume the task to run once, after returning false, when the implementation is ready for the next part
     * @return true to continue, or false to pause reading from the connection
     */
    boolean part(byte[] bytes, Runnable resume);

    /** Is called after the last part, when the body is complete. */
    void end();

    /** Is called if the client disconnects before the body is complete. No response can be sent. */
    void aborted(Throwable cause);
}
