package dev.quoin.archiver.follow;

/** The archive that new files belong to, and its cluster. */
record Owner(String archive, long clusterId) {}
