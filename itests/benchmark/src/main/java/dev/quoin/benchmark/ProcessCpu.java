package dev.quoin.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The user and system time that a process has used so far.
 *
 * @param childSeconds that of the programs that it has run, and that have ended
 */
record ProcessCpu(double ownSeconds, double childSeconds) {
    private static final double TICKS_PER_SECOND = 100;

    static ProcessCpu of(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return new ProcessCpu(seconds(fields, 11), seconds(fields, 13));
    }

    static ProcessCpu ofDriver() throws IOException {
        return of(ProcessHandle.current());
    }

    private static double seconds(String[] fields, int user) {
        return (Long.parseLong(fields[user]) + Long.parseLong(fields[user + 1])) / TICKS_PER_SECOND;
    }
}
