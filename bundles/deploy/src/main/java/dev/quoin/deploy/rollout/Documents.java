package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.rollout.ClusterAccess.View;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest acceptable document in the key and among the peers. Asking the peers keeps a new member from being misled by a
 * key that was deleted, or overwritten with an old document. One thread calls {@link #update}; any thread may read.
 *
 * <p>A document that is copied from another cluster of the same name, as {@code make-mirror} does, comes without its
 * jars. A serving cluster ignores it, unless it names one of that cluster's members and builds on its deployment. It is
 * then an ordinary rollout, which fails if a jar is missing.
 *
 * <p>A member that restarts checks the signature of its own copy, and replaces an edited copy with the cluster's.
 */
public final class Documents {
    private static final Logger LOG = LoggerFactory.getLogger(Documents.class);

    /** A document with its outcome. */
    public record Known(SignedDeployment signed, Outcome outcome, String failure) {}

    private final StateStore store;
    private final ClusterAccess cluster;
    private final Trust trust;
    private volatile Deployment current;
    private volatile String digest;
    /** The value that the key has when it holds the current document. */
    private volatile String stored;

    /** Why the member's own copy is not to be trusted, or the empty string. The member then keeps what it runs, and changes nothing. */
    private volatile String unverified = "";

    /** The value of the key if it was copied from another cluster of this name, or the empty string. */
    private volatile String copied = "";

    private volatile String refused = "";
    private volatile String obstacle = "";
    /** The document that came with the snapshot, if it is for a cluster of another name or cannot be verified. It is never run. */
    private volatile @Nullable RestoredDocument restored;

    public Documents(StateStore store, ClusterAccess cluster, Trust trust) throws DeployException {
        this.store = store;
        this.cluster = cluster;
        this.trust = trust;
        SignedDeployment signed = store.get().signed();
        current = signed.read();
        digest = signed.digest();
        stored = current.serial() == 0 ? "" : Json.write(signed);
        try {
            verifyOwnCopy();
        } catch (IOException e) {
            throw new DeployException("cannot correct the member's copy of the deployment: " + FailureText.of(e), e);
        }
    }

    /** Checks the signature of the stored document, and corrects the stored content if that was edited. */
    private void verifyOwnCopy() throws IOException {
        LocalState state = store.get();
        try {
            if (current.serial() > 0) {
                trust.verify(state.signed());
                LocalState corrected = state.verified(state.signed(), current);
                if (!corrected.equals(state)) {
                    store.save(corrected);
                }
            }
            unverified = "";
        } catch (DeployException e) {
            unverified = "the member's copy of deployment " + current.serial()
                    + " was edited, or its key was withdrawn (" + e.reason() + "); apply the current file again";
        }
    }

    /** Returns why the member does not follow its own copy of the document, or the empty string. */
    public String unverified() {
        return unverified;
    }

    /** Returns whether the signature of a document from {@link #latest} has been verified. */
    public boolean isVerified(SignedDeployment signed) {
        RestoredDocument old = restored;
        if (old != null && old.known().signed().equals(signed)) {
            return old.refusal().isEmpty();
        }
        return unverified.isEmpty() || !signed.digest().equals(digest);
    }

    /** Returns whether the cluster has a newer document than a member that is changing, or knows that its rollout has failed. */
    boolean hasOvertaken(Progress own) throws DeployException, IOException {
        if (own.outcome() == Outcome.FAILED) {
            return false;
        } else if (!latest(cluster.view()).signed().digest().equals(own.digest())) {
            return true;
        }
        List<Peer> others = own.outcome() == Outcome.ROLLING ? cluster.others(current.members()) : List.of();
        return others.stream()
                .map(Peer::progress)
                .anyMatch(theirs -> theirs.digest().equals(own.digest()) && theirs.outcome() == Outcome.FAILED);
    }

    String digest() {
        return digest;
    }

    public Deployment current() {
        return current;
    }

    /** Returns the document on which the next deployment builds, which the key may hold before this member has accepted it. */
    public Known latest(View view) throws DeployException {
        LocalState state = store.get();
        long serial = state.signed().read().serial();
        if (refusal(view, serial).isEmpty()) {
            return new Known(SignedDeployment.parse(view.document()), Outcome.ROLLING, "");
        }
        RestoredDocument old = restored;
        return serial == 0 && old != null ? old.known() : new Known(state.signed(), state.outcome(), state.failure());
    }

    /** Returns what is wrong with the key, or the empty string. */
    public String keyProblem(View view) {
        long serial = current.serial();
        String refusal = isStored(view) ? "" : refusal(view, serial);
        return refusal.isEmpty()
                ? ""
                : "the key " + Deployment.KEY
                        + (view.document().isEmpty() ? " was deleted" : " is ignored: " + refusal);
    }

    private String refusal(View view, long serial) {
        try {
            trust.admitToRun(SignedDeployment.parse(view.document()), view.cluster(), serial);
            return view.document().equals(copied)
                    ? "it was copied from another cluster of this name; delete it, or apply its file to this cluster"
                    : "";
        } catch (DeployException e) {
            return e.reason();
        }
    }

    /** Returns whether the key holds this member's document, or neither exists. */
    boolean isStored(View view) {
        return view.document().equals(stored);
    }

    /** Returns the hash of a peer's document that this member does not accept, or the empty string. */
    String refused() {
        return refused;
    }

    /** Returns why the cluster has a deployment that this member cannot follow, or the empty string. */
    public String obstacle() {
        return obstacle;
    }

    /** Accepts a newer document if there is one, and returns whether it did. */
    boolean update(View view, List<Peer> others) throws IOException {
        String before = stored;
        if (!unverified.isEmpty()) {
            verifyOwnCopy();
        }
        String unacceptable = "";
        String reason = "";
        for (Peer peer : others) {
            Progress theirs = peer.progress();
            replaceForeign(peer, view);
            if (theirs.serial() > 0
                    && theirs.serial() >= current.serial()
                    && !theirs.digest().equals(digest)) {
                try {
                    accept(SignedDeployment.parse(cluster.documentOf(peer)), view, Outcome.ROLLING);
                } catch (DeployException e) {
                    unacceptable = theirs.digest();
                    reason = "it refuses deployment " + theirs.serial() + " of " + peer.name() + ": " + e.reason();
                }
            }
        }
        if (!isStored(view)) {
            try {
                readKey(view, others);
            } catch (DeployException e) {
                LOG.debug("ignored the deployment's key: {}", e.reason());
            }
        }
        refused = unacceptable;
        obstacle = reason.isEmpty() ? restoreAdvice(others) : reason;
        return !stored.equals(before);
    }

    /**
     * A reused data directory may hold another cluster's document, whose serial number means nothing here. Only a peer's document
     * replaces it with a lower number, because the key may hold an old one.
     */
    private void replaceForeign(Peer peer, View view) throws IOException {
        Progress theirs = peer.progress();
        if (current.cluster().equals(view.cluster())
                || theirs.serial() == 0
                || theirs.serial() > current.serial()
                || theirs.digest().equals(digest)) {
            return;
        }
        try {
            SignedDeployment signed = SignedDeployment.parse(cluster.documentOf(peer));
            adopt(trust.admitToRun(signed, view.cluster(), 0), store.get().movingTo(signed));
        } catch (DeployException e) {
            LOG.debug("ignored the deployment of {}: {}", peer.name(), e.reason());
        }
    }

    /** Accepts the document in the key, if it is verified, is newer, and was either published here or restored from a snapshot. */
    private void readKey(View view, List<Peer> others) throws DeployException, IOException {
        SignedDeployment signed = SignedDeployment.parse(view.document());
        Deployment found = signed.read();
        boolean fromSnapshot = cameWithSnapshot(signed, others);
        Known inSnapshot = new Known(signed, outcomeInKey(signed, view), "");
        boolean wasInForce = fromSnapshot && found.purpose() != Deployment.Purpose.CHECK;
        try {
            trust.verify(signed);
        } catch (DeployException e) {
            if (wasInForce && found.goal(inSnapshot.outcome()).hasPlugins() && !servesWithoutDeployments(others)) {
                restored = new RestoredDocument(inSnapshot, found, e.reason());
            }
            throw e;
        }
        if (wasInForce) {
            restored = found.cluster().equals(view.cluster()) ? null : new RestoredDocument(inSnapshot, found, "");
        }
        // A member that is new, or distrusts its own copy, has nothing to compare the document with.
        boolean belongsHere = isNewCluster(others) || !unverified.isEmpty() || wasPublishedHere(found, view, others);
        copied = belongsHere ? "" : view.document();
        if (belongsHere) {
            // The key's outcome is not signed, so it counts only where no member can know the outcome.
            boolean takesOutcome = fromSnapshot && !mayHaveJoinedDuringRollout(found, view, others);
            accept(signed, view, takesOutcome ? inSnapshot.outcome() : Outcome.ROLLING);
        }
    }

    /** The first document that is there before any member has joined came with a snapshot. A second one is a new deployment. */
    private boolean cameWithSnapshot(SignedDeployment signed, List<Peer> others) {
        RestoredDocument first = restored;
        return isNewCluster(others) && (first == null || first.known().signed().equals(signed));
    }

    /** A new member whose peers do not answer sees the same as a restored one, but the document names those peers. */
    private static boolean mayHaveJoinedDuringRollout(Deployment found, View view, List<Peer> others) {
        return !found.members().contains(view.id())
                && others.stream()
                        .anyMatch(peer -> !peer.follows() && found.members().contains(peer.id()));
    }

    /** A restored cluster does not resume a rollout: unless that had failed, the cluster runs the new content. */
    private static Outcome outcomeInKey(SignedDeployment signed, View view) {
        boolean failed = view.rollout().digest().equals(signed.digest())
                && view.rollout().outcome() == Outcome.FAILED;
        return failed ? Outcome.FAILED : Outcome.COMPLETE;
    }

    /**
     * A document that was published here names members of this cluster, and builds on their deployment. One that fails this test came
     * without its jars and without any member's check. If this member has only missed a deployment, a named peer delivers the
     * document, and the key counts if none of them answers.
     */
    private boolean wasPublishedHere(Deployment found, View view, List<Peer> others) {
        Content base = found.previous().withEngine("");
        boolean buildsOnOurs = Stream.of(current.content(), current.previous())
                .anyMatch(own -> own.withEngine("").equals(base));
        List<Peer> named = others.stream()
                .filter(peer -> found.members().contains(peer.id()))
                .toList();
        return found.members().contains(view.id())
                ? buildsOnOurs
                : !named.isEmpty() && (buildsOnOurs || named.stream().noneMatch(Peer::follows));
    }

    /** Returns whether no member, including this one, has ever had what the cluster runs. */
    private boolean isNewCluster(List<Peer> others) {
        return current.serial() == 0
                && !store.get().joined()
                && others.stream().noneMatch(peer -> peer.progress().joined());
    }

    /**
     * Returns whether this is the first member of a serving cluster that has public keys. Any client may have written the key there.
     * A peer that is starting looks the same, but most of the others cannot be starting while this member has a leader.
     */
    private static boolean servesWithoutDeployments(List<Peer> others) {
        long unmanaged = others.stream()
                .filter(peer -> peer.contact() == Peer.Contact.UNMANAGED)
                .count();
        return 2 * unmanaged > others.size();
    }

    private String restoreAdvice(List<Peer> others) {
        RestoredDocument old = restored;
        if (old == null || !isNewCluster(others)) {
            restored = null;
            return "";
        }
        return old.advice();
    }

    private void accept(SignedDeployment signed, View view, Outcome outcome) throws DeployException, IOException {
        // A copy that was edited may be replaced by the genuine document of the same number.
        long lastGenuine = unverified.isEmpty() ? current.serial() : current.serial() - 1;
        Deployment next = trust.admitToRun(signed, view.cluster(), lastGenuine);
        adopt(
                next,
                next.serial() == current.serial()
                        ? store.get().verified(signed, next)
                        : store.get().accepting(signed, outcome));
    }

    private void adopt(Deployment next, LocalState state) throws IOException {
        store.save(state);
        stored = Json.write(state.signed());
        digest = state.signed().digest();
        current = next;
        unverified = "";
        LOG.info("accepted deployment {}", next.serial());
    }
}
