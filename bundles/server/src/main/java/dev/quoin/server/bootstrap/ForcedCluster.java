package dev.quoin.server.bootstrap;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Removal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a member the only one of its cluster: {@code --force-new-cluster}. Entries that remove all other members are appended
 * and marked as committed. {@code ForcedStart} then raises the revision.
 *
 * @param entries the resulting log after the snapshot
 */
record ForcedCluster(HardState hardState, List<Entry> entries) {

    private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);

    /** The URL with which etcd adds this member if the log does not list it. */
    private static final String DEFAULT_PEER_URL = "http://localhost:2380";

    /** The ids of the members after the configuration changes in {@code entries} are applied to {@code start}. */
    static Set<Long> members(ConfState start, List<Entry> entries, Rafts rafts) {
        ConfState end = RepairedMembership.logged(start, entries, Long.MAX_VALUE, rafts);
        Set<Long> ids = new TreeSet<>(Long::compareUnsigned);
        ids.addAll(end.voters());
        ids.addAll(end.learners());
        return ids;
    }

    /**
     * Counts the entries that the member has received as committed, up to the first change of membership. A member learns late of a commit,
     * so clients may have been told that these writes succeeded. etcd drops them.
     */
    static HardState keepingReceived(HardState hardState, List<Entry> logged) {
        long commit = hardState.commit();
        for (Entry entry : logged.subList(upTo(commit, logged).size(), logged.size())) {
            if (entry.type() != EntryType.NORMAL) {
                break;
            }
            commit = entry.index();
        }
        return new HardState(hardState.term(), hardState.vote(), commit);
    }

    /** Writes the entries that leave only {@code self}, in place of those that are not committed. */
    static ForcedCluster of(
            long self,
            ConfState start,
            HardState hardState,
            List<Entry> logged,
            Removal removal,
            Rafts rafts,
            WriteAheadLog log)
            throws IOException {
        List<Entry> entries = upTo(hardState.commit(), logged);
        if (entries.size() < logged.size()) {
            LOG.atInfo()
                    .addKeyValue("commit-index-from-wal", hardState.commit())
                    .addKeyValue("number-of-discarded-entries", logged.size() - entries.size())
                    .log("discarding uncommitted WAL entries");
        }
        ConfState before = RepairedMembership.logged(start, entries, Long.MAX_VALUE, rafts);
        List<Entry> appended = changes(self, before, removal, hardState, rafts);
        if (appended.isEmpty() && entries.size() < logged.size()) {
            // Only a later entry discards those in the WAL.
            appended = List.of(Entry.empty(hardState.term(), hardState.commit() + 1));
        }
        long commit = hardState.commit() + appended.size();
        LOG.atInfo().addKeyValue("commit-index", commit).log("forcing restart member");
        HardState forced = new HardState(hardState.term(), hardState.vote(), commit);
        log.save(forced, appended);
        return new ForcedCluster(forced, joined(entries, appended));
    }

    /** A view of consecutive entries up to an index. The entries of a long log do not fit on the heap, so they are not copied. */
    static List<Entry> upTo(long index, List<Entry> entries) {
        long count = entries.isEmpty() ? 0 : index - entries.get(0).index() + 1;
        return entries.subList(0, (int) Math.max(0, Math.min(entries.size(), count)));
    }

    private static List<Entry> joined(List<Entry> first, List<Entry> second) {
        return new AbstractList<>() {
            @Override
            public Entry get(int at) {
                return at < first.size() ? first.get(at) : second.get(at - first.size());
            }

            @Override
            public int size() {
                return first.size() + second.size();
            }
        };
    }

    /** Adds or promotes this member, if necessary, before it removes the others: there must always be a voter. */
    private static List<Entry> changes(long self, ConfState before, Removal removal, HardState hardState, Rafts rafts) {
        Set<Long> members = members(before, List.of(), rafts);
        List<ConfChange> changes = new ArrayList<>();
        if (!members.contains(self)) {
            ClusterMember member = new ClusterMember(self, List.of(DEFAULT_PEER_URL), false, "", List.of());
            changes.add(ConfChange.single(
                    0,
                    ConfChangeType.ADD_NODE,
                    self,
                    MembershipJson.member(member).getBytes(StandardCharsets.UTF_8)));
        } else if (!before.voters().contains(self)) {
            changes.add(ConfChange.single(
                    0,
                    ConfChangeType.ADD_NODE,
                    self,
                    MembershipJson.promotion(self).getBytes(StandardCharsets.UTF_8)));
        }
        for (long id : members) {
            if (id != self) {
                changes.add(ConfChange.single(
                        0, ConfChangeType.REMOVE_NODE, id, removal.note().getBytes(StandardCharsets.UTF_8)));
            }
        }
        List<Entry> entries = new ArrayList<>();
        long index = hardState.commit();
        for (ConfChange change : changes) {
            index++;
            entries.add(new Entry(EntryType.CONF_CHANGE, hardState.term(), index, rafts.encode(change)));
        }
        return entries;
    }
}
