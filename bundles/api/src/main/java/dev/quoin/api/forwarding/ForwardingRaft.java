package dev.quoin.api.forwarding;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Ready;
import dev.quoin.api.raft.SoftState;
import dev.quoin.api.raft.Status;
import dev.quoin.api.raft.Urgent;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link Raft} state machine. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingRaft implements Raft {

    /** Creates a wrapper. */
    protected ForwardingRaft() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract Raft delegate();

    @Override
    public void tick() {
        delegate().tick();
    }

    @Override
    public void campaign() {
        delegate().campaign();
    }

    @Override
    public void preCampaign() {
        delegate().preCampaign();
    }

    /** Proposes the entry through {@link #propose(List)}, which is the method to override. */
    @Override
    public final void propose(byte[] data) throws ProposalDroppedException {
        propose(List.of(data));
    }

    @Override
    public void propose(List<byte[]> data) throws ProposalDroppedException {
        delegate().propose(data);
    }

    @Override
    public void proposeConfChange(ConfChange change) throws ProposalDroppedException {
        delegate().proposeConfChange(change);
    }

    @Override
    public void step(Message message) {
        delegate().step(message);
    }

    @Override
    public void readIndex(byte[] context) {
        delegate().readIndex(context);
    }

    @Override
    public void transferLeadership(long transferee) {
        delegate().transferLeadership(transferee);
    }

    @Override
    public void reportUnreachable(long id) {
        delegate().reportUnreachable(id);
    }

    @Override
    public void reportSnapshot(long id, boolean received) {
        delegate().reportSnapshot(id, received);
    }

    @Override
    public boolean owesCommit(long index) {
        return delegate().owesCommit(index);
    }

    @Override
    public void tellCommit() {
        delegate().tellCommit();
    }

    @Override
    public void forgetLeader() {
        delegate().forgetLeader();
    }

    @Override
    public boolean hasReady() {
        return delegate().hasReady();
    }

    @Override
    public Ready ready() {
        return delegate().ready();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #ready} and not this method. Then it returns nothing, so
     * that all output passes that override. Heartbeats then wait for the disk.
     */
    @Override
    public Urgent urgent() {
        if (Overrides.wouldBypass(this, "urgent", "ready")) {
            return Urgent.NONE;
        }
        return delegate().urgent();
    }

    @Override
    public void advance() {
        delegate().advance();
    }

    @Override
    public ConfState applyConfChange(ConfChange change) {
        return delegate().applyConfChange(change);
    }

    @Override
    public void compact(long index) {
        delegate().compact(index);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #compact} and not this method. Then it uses that
     * override, and discards all entries up to the index.
     */
    @Override
    public void compactToSize(long index, long bytesMax) {
        if (Overrides.wouldBypass(this, "compactToSize", "compact")) {
            Raft.super.compactToSize(index, bytesMax);
        } else {
            delegate().compactToSize(index, bytesMax);
        }
    }

    @Override
    public long logBytes() {
        return delegate().logBytes();
    }

    @Override
    public Status status() {
        return delegate().status();
    }

    @Override
    public SoftState softState() {
        return delegate().softState();
    }

    @Override
    public long leader() {
        return delegate().leader();
    }

    @Override
    public long term() {
        return delegate().term();
    }

    @Override
    public ConfState confState() {
        return delegate().confState();
    }

    @Override
    public boolean owesEntries() {
        return delegate().owesEntries();
    }

    @Override
    public long firstIndex() {
        return delegate().firstIndex();
    }

    @Override
    public long lastIndex() {
        return delegate().lastIndex();
    }

    @Override
    public long stable() {
        return delegate().stable();
    }

    @Override
    public long committed() {
        return delegate().committed();
    }

    @Override
    public long applied() {
        return delegate().applied();
    }

    @Override
    public List<Entry> entries(long from, long to) {
        return delegate().entries(from, to);
    }

    @Override
    public long termAt(long index) {
        return delegate().termAt(index);
    }
}
