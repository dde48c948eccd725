package dev.quoin.itests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the order of the server's packages, and that the classes which build a member keep their fields private. */
final class ServerLayoutTest {
    private static final String ROOT = "dev.quoin.server";

    /** A package may use only the packages that follow it. The server's README lists them in the same order. */
    private static final List<String> ORDER = Stream.of(
                    "",
                    ".offline",
                    ".status",
                    ".dispatch",
                    ".service.auth",
                    ".access",
                    ".service.kv",
                    ".service.lease",
                    ".service.maintenance",
                    ".service.v2",
                    ".admission",
                    ".service.cluster",
                    ".service",
                    ".http",
                    ".integrity",
                    ".proposal",
                    ".providers",
                    ".bootstrap",
                    ".migration",
                    ".peers",
                    ".snapshot",
                    ".config",
                    ".apply",
                    ".read",
                    ".access.policy",
                    ".access.login",
                    ".access.filter",
                    ".membership",
                    ".raft",
                    ".concurrent")
            .map(name -> ROOT + name)
            .toList();

    private static final JavaClasses SERVER = new ClassFileImporter()
            .importPath(BuiltBundle.ROOT.resolve("bundles/server/target/classes/dev/quoin/server"));

    @Test
    void everyPackageHasAPlaceInTheOrder() {
        assertThat(SERVER.stream().map(JavaClass::getPackageName).distinct()).hasSameElementsAs(ORDER);
    }

    @Test
    void aPackageUsesOnlyThePackagesThatFollowIt() {
        for (int i = 1; i < ORDER.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(ORDER.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(ORDER.subList(0, i).toArray(String[]::new))
                    .check(SERVER);
        }
    }

    @Test
    void toolsAndKitsUseOnlyThePackageOffline() throws IOException {
        Pattern internal = Pattern.compile("(?m)^import (static )?dev\\.quoin\\.server\\.(?!offline\\.)");
        assertThat(SourceFile.all("main", path -> path.startsWith("distribution")))
                .isNotEmpty()
                .filteredOn(source -> internal.matcher(source.text()).find())
                .map(SourceFile::name)
                .isEmpty();
    }

    @Test
    void wiringClassesExposeNoFields() {
        fields().that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage(ROOT, ROOT + ".service")
                .or()
                .areDeclaredInClassesThat()
                .haveSimpleNameEndingWith("Module")
                .and()
                .areDeclaredInClassesThat()
                .areTopLevelClasses()
                .and()
                .areNotStatic()
                .should()
                .bePrivate()
                .check(SERVER);
    }
}
