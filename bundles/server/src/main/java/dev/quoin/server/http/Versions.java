package dev.quoin.server.http;

/**
 * The content of {@code /version}.
 *
 * @param server the version announced
 * @param cluster the cluster's version, or the empty string
 * @param storage the storage version, or the empty string below level 3.6
 */
public record Versions(String server, String cluster, String storage) {}
