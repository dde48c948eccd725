package dev.quoin.api.rights;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The listener of a stream that a bundle opens on behalf of a client. The member offers it nothing that is written after the
 * client has lost the right to read it. A plain {@link WatchListener} watches for the member itself.
 *
 * <p>{@link #withdrawn} and {@link #loginEnded} are called on any thread, and before any later batch is offered. They must not
 * block, and must not call the stream.
 */
@ConsumerType
public interface CallerListener extends WatchListener {
    /** Returns the client's credentials. It is called once, when the stream is opened. */
    Caller caller();

    /**
     * Returns a key that the client must be able to write for as long as it watches, such as its place in a lock's queue. It is
     * called once, when the stream is opened.
     *
     * @return the key, or an empty value if there is none
     */
    default ByteString ownKey() {
        return ByteString.EMPTY;
    }

    /** Reports that a watcher has lost its permission, and gets no further events. The listener must cancel it. */
    void withdrawn(long watchId, MemberException reason);

    /** Reports that the client's credentials no longer count, so that no watcher gets further events. The listener must close the stream. */
    void loginEnded(MemberException reason);
}
