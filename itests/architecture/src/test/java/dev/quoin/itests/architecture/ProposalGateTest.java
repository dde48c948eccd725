package dev.quoin.itests.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitCallTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What is proposed passes the list of forms that the cluster's version knows, and changes of membership are of one form. */
final class ProposalGateTest {
    private static final String LOOP = "dev.quoin.server.raft.RaftLoop";
    private static final String GATE = "dev.quoin.server.proposal.Proposals";
    private static final String SCHEDULER = "dev.quoin.server.proposal.ProposalScheduler";
    private static final String ROOM = "dev.quoin.server.raft.LogRoom";
    private static final String FORWARDED = "dev.quoin.server.raft.ForwardedProposals";

    private static JavaClasses server = new ClassFileImporter().importClasses();

    @BeforeAll
    static void readTheServer() {
        server = new ClassFileImporter().importPath(BuiltBundle.ROOT.resolve("bundles/server/target/classes"));
        assertThat(server.contain(GATE)).isTrue();
    }

    @Test
    void nothingIsProposedPastTheListOfForms() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(GATE)
                .and()
                .haveNameNotMatching(SCHEDULER + "([$].*)?")
                .should()
                .callCodeUnitWhere(target(calls(LOOP, List.of("propose", "proposeEssential", "proposeAsLeader"))))
                .orShould()
                .callCodeUnitWhere(target(calls(SCHEDULER, List.of("propose", "proposeEssential", "submit"))))
                .check(server);
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(LOOP)
                .should()
                .callCodeUnitWhere(target(calls(ROOM, List.of("propose", "proposeEssential"))))
                .check(server);
        // Those that another member handed over passed its list.
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(LOOP)
                .and()
                .doNotHaveFullyQualifiedName(ROOM)
                .and()
                .doNotHaveFullyQualifiedName(FORWARDED)
                .should()
                .callCodeUnitWhere(target(calls("dev.quoin.api.raft.Raft", List.of("propose", "proposeConfChange"))))
                .check(server);
    }

    @Test
    void noChangeOfMembershipIsMadeInTheFormThatEndsEtcd() {
        noClasses()
                .should()
                .callCodeUnitWhere(
                        target(calls("dev.quoin.api.raft.ConfChange", List.of("joint", "leaveJoint", "<init>"))))
                .check(server);
    }

    private static DescribedPredicate<CodeUnitCallTarget> calls(String owner, List<String> names) {
        return DescribedPredicate.describe(
                owner + names, unit -> unit.getOwner().getName().equals(owner) && names.contains(unit.getName()));
    }
}
