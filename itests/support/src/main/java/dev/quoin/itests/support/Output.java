package dev.quoin.itests.support;

/** How a program ended, and what it printed: standard output and error together. */
public record Output(int status, String text) {}
