package dev.quoin.ctl.local;

import dev.quoin.ctl.CommandException;
import java.nio.file.Path;
import java.util.List;

/**
 * What the command line says.
 *
 * @param clientPort of the first member; each further one listens {@link #PORT_STEP} higher
 * @param server the program that each member runs
 * @param further options that every member takes
 */
record LocalOptions(int members, Path data, int clientPort, int peerPort, Path server, List<String> further) {

    static final int PORT_STEP = 10;
    static final int MEMBERS_MAX = 9;
    private static final int PORT_MAX = 65_535;

    /** The client port of a member, counted from 0. */
    int clientPort(int member) {
        return clientPort + member * PORT_STEP;
    }

    /** The peer port of a member, counted from 0. */
    int peerPort(int member) {
        return peerPort + member * PORT_STEP;
    }

    LocalOptions checked() throws CommandException {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new CommandException("--members is " + members + "; it must be from 1 to " + MEMBERS_MAX);
        }
        for (int first : new int[] {clientPort, peerPort}) {
            if (first < 1 || first + members * PORT_STEP > PORT_MAX) {
                throw new CommandException("port " + first
                        + " puts the members' ports out of range; choose --client-port and --peer-port from 1 to "
                        + (PORT_MAX - members * PORT_STEP));
            }
        }
        if ((clientPort - peerPort) % PORT_STEP == 0) {
            throw new CommandException("--client-port and --peer-port must not differ by a multiple of " + PORT_STEP);
        }
        return this;
    }
}
