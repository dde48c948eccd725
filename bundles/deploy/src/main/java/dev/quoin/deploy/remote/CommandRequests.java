package dev.quoin.deploy.remote;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.local.Inspector;
import dev.quoin.deploy.rollout.ClusterAccess.View;
import dev.quoin.deploy.rollout.Documents;
import dev.quoin.deploy.rollout.Trust;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Serves the command on behalf of the whole cluster, so that the command needs to reach only one member. The methods block. */
public record CommandRequests(
        MemberCluster cluster,
        Documents documents,
        Supplier<Progress> progress,
        Trust trust,
        Inspector inspector,
        Candidates candidates) {
    ClusterReport status(boolean inspect) throws DeployException, IOException {
        return status(cluster.view(), inspect);
    }

    private ClusterReport status(View view, boolean inspect) throws DeployException, IOException {
        if (progress.get().serial() == 0
                && !progress.get().joined()
                && documents.obstacle().isEmpty()) {
            throw new IOException("the member is still looking for the cluster's deployment");
        }
        List<Peer> members = new ArrayList<>(cluster.others(documents.current().members()));
        Map<String, Inspection> inspections = new TreeMap<>();
        if (inspect) {
            inspections.putAll(cluster.peers()
                    .collect(
                            members.stream().filter(Peer::follows).map(Peer::id).toList(),
                            "inspection",
                            "",
                            Inspection.class));
            inspections.put(view.id(), inspector.inspect());
        }
        members.add(new Peer(view.id(), view.name(), view.learner(), Peer.Contact.FOLLOWS, progress.get()));
        members.sort(Comparator.comparing(Peer::name));
        Documents.Known known = documents.latest(view);
        String digest = known.signed().digest();
        for (Peer member : members) {
            Progress theirs = member.progress();
            if (theirs.digest().equals(digest) && theirs.outcome().compareTo(known.outcome()) > 0) {
                known = new Documents.Known(known.signed(), theirs.outcome(), theirs.failure());
            }
        }
        return new ClusterReport(
                view.cluster(),
                known.signed(),
                known.outcome(),
                known.failure(),
                documents.keyProblem(cluster.view()),
                members,
                inspections,
                documents.isVerified(known.signed()) ? ClusterReport.Verified.YES : ClusterReport.Verified.NO,
                cluster.peers().membership().members().stream()
                        .flatMap(member -> member.getClientURLsList().stream())
                        .toList());
    }

    DeployMethods.MissingJars offer(SignedDeployment signed) throws DeployException, IOException {
        return new DeployMethods.MissingJars(candidates.offer(signed).content().bundles().stream()
                .map(Artifact::sha256)
                .filter(hash -> !cluster.jars().has(hash))
                .toList());
    }

    void upload(DeployMethods.Chunk chunk) throws DeployException {
        Artifact jar = candidates.named(chunk.sha256());
        if (chunk.data().isEmpty()) {
            cluster.jars().commit(jar);
        } else {
            cluster.jars().write(jar, chunk.offset(), chunk.data().asReadOnlyByteBuffer());
        }
    }

    DeployMethods.Checks check(DeployMethods.CheckQuery query) throws DeployException, IOException {
        List<String> members = candidates.offer(query.signed()).members();
        Map<String, Check> checks = cluster.peers().collect(members, "check", Json.write(query), Check.class);
        checks.put(cluster.view().id(), candidates.check(query));
        members.forEach(id -> checks.putIfAbsent(id, Check.refused("the member has stopped answering")));
        return new DeployMethods.Checks(checks);
    }

    void publish(SignedDeployment signed) throws DeployException, IOException {
        View view = cluster.view();
        ClusterReport now = status(view, false);
        if (now.signed().equals(signed)) {
            return;
        }
        trust.verify(signed);
        if (signed.read().purpose() != Deployment.Purpose.ROLLBACK) {
            now.requireNoRollout();
        }
        trust.admitToRun(signed, view.cluster(), now.signed().read().serial());
        if (view.learner()) {
            throw new DeployException(
                    view.name() + " is a learner, which cannot write; give a voting member in --endpoints");
        }
        try {
            if (!cluster.write(Deployment.KEY, view.documentRevision(), signed)
                    && !cluster.view().document().equals(Json.write(signed))) {
                throw new DeployException("another rollout was started at the same time; see 'quoin deploy status'");
            }
        } catch (IOException e) {
            if (MemberCluster.isOutOfSpace(e)) {
                throw new DeployException(
                        "the cluster has the alarm NOSPACE; free some space, and run 'etcdctl alarm disarm'", e);
            }
            throw e;
        }
    }
}
