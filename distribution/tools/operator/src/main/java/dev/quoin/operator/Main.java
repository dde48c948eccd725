package dev.quoin.operator;

import dev.quoin.operator.restore.RestoreMember;
import dev.quoin.operator.runtime.Build;
import dev.quoin.operator.runtime.Scope;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code bin/etcd-operator}. */
public final class Main {
    private static final int CAUSES_MAX = 5;

    private Main() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length > 0 && arguments[0].equals(RestoreMember.COMMAND)) {
            Path etcdutl = Path.of(System.getProperty("quoin.home"), "bin", "etcdutl");
            System.exit(RestoreMember.run(List.of(arguments).subList(1, arguments.length), etcdutl, System.err));
        }
        Flags flags;
        try {
            flags = Flags.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.print(e.getMessage() + "\n" + Flags.USAGE);
            System.exit(2);
            return;
        }
        if (flags.help()) {
            System.err.print(Flags.USAGE);
        } else if (flags.version()) {
            version().forEach(System.out::println);
        } else {
            run(flags);
        }
    }

    private static void run(Flags flags) throws IOException {
        // A pod's name is looked up before it exists, and its address changes when the pod is recreated.
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        Security.setProperty("networkaddress.cache.ttl", "2");
        Logger log = LoggerFactory.getLogger(Main.class);
        version().forEach(log::info);
        try {
            Scope scope = new Scope(variable("MY_POD_NAMESPACE"), variable("MY_POD_NAME"), flags.clusterWide());
            new EtcdOperator(new KubernetesClientBuilder().build(), flags, scope).start();
        } catch (IOException | RuntimeException e) {
            log.atError().addKeyValue("error", describe(e)).log("failed to start the operator");
            System.exit(1);
        }
    }

    private static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder();
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
            if (text.indexOf(message) < 0) {
                text.append(i == 0 ? "" : ": ").append(message);
            }
        }
        return text.toString();
    }

    private static String variable(String name) {
        String value = System.getenv(name);
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException("must set env (" + name + ")");
        }
        return value;
    }

    private static List<String> version() {
        String revision = Build.property("revision");
        return List.of(
                "etcd-operator Version: " + Build.property("version"),
                "Git SHA: " + (revision.isEmpty() ? "Not provided" : revision),
                "Java Version: " + Runtime.version(),
                "Java OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch"));
    }
}
