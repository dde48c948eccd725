package dev.quoin.client.transport.bridge;

/** One entry of gRPC's {@code Metadata}. The value is a {@code byte[]} if the name ends in {@code -bin}, and otherwise a string. */
public record Header(String name, Object value) {}
