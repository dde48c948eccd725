package dev.quoin.benchmark;

import java.io.IOException;

/** One row of the table. */
interface Operation {

    /** What the table calls it. */
    String name();

    /** Runs it once against a server. */
    Figures run(ServerProcess server) throws IOException, InterruptedException;
}
