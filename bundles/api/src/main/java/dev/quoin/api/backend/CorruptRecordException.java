package dev.quoin.api.backend;

/** Signals that a stored record does not match its checksum, or cannot be decoded. */
public final class CorruptRecordException extends BackendException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message starts with the name of the record's bucket. */
    public CorruptRecordException(Bucket bucket, String message) {
        super("bucket " + bucket.etcdName() + ": " + message);
    }
}
