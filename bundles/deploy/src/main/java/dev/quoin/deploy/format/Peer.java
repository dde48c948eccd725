package dev.quoin.deploy.format;

/**
 * One member of the cluster, as a member that has just asked it sees it.
 *
 * @param id its ID in hexadecimal
 * @param progress what it reported, or {@link Progress#NONE}
 */
public record Peer(String id, String name, boolean learner, Contact contact, Progress progress) {
    /** Tells how the member answered. */
    public enum Contact {
        /** It follows deployments, and either has a leader or is changing. */
        FOLLOWS,
        /** It runs, but is etcd or a member without public keys. */
        UNMANAGED,
        /** It has recently stopped answering or lost its leader, and may just be restarting. */
        SUSPECT,
        DOWN
    }

    public boolean follows() {
        return contact == Contact.FOLLOWS;
    }

    public boolean isUp() {
        return follows() || contact == Contact.UNMANAGED;
    }

    /** Returns whether the member has done what this outcome of this document demands. */
    public boolean hasReached(String digest, Outcome outcome) {
        return follows()
                && progress.digest().equals(digest)
                && progress.outcome() == outcome
                && progress.phase() == Progress.Phase.DONE;
    }
}
