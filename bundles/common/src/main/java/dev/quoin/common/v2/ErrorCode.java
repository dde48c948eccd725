package dev.quoin.common.v2;

import dev.quoin.api.v2store.V2Exception;

/** etcd's error codes for operations on keys, which the v2 store and its emulation on v3 both return. */
public enum ErrorCode {
    KEY_NOT_FOUND(100, "Key not found"),
    COMPARE_FAILED(101, "Compare failed"),
    NOT_A_FILE(102, "Not a file"),
    NOT_A_DIRECTORY(104, "Not a directory"),
    KEY_EXISTS(105, "Key already exists"),
    ROOT_READ_ONLY(107, "Root is read only"),
    DIRECTORY_NOT_EMPTY(108, "Directory not empty"),
    HISTORY_CLEARED(401, "The event in requested index is outdated and cleared");

    private final int code;
    private final String message;

    ErrorCode(int code, String message) {
        this.code = code;
        this.message = message;
    }

    /** Returns the error for a cause, such as a key, at an index of the store. */
    public V2Exception at(String cause, long index) {
        return new V2Exception(code, message, cause, index);
    }

    public int code() {
        return code;
    }
}
