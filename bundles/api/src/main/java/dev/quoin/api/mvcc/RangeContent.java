package dev.quoin.api.mvcc;

/** Selects the data that a range read returns. */
public enum RangeContent {
    /** Complete key-values. */
    KEYS_AND_VALUES,
    /** Key-values without their value bytes. */
    KEYS,
    /** Only the number of keys. */
    COUNT
}
