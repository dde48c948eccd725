package dev.quoin.wal;

/**
 * A place between two records, from which a segment can be read.
 *
 * @param crc the running checksum there
 */
record RecordPosition(SegmentName segment, long offset, int crc) {}
