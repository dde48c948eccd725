package dev.quoin.benchmark;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the command line says. */
final class Options {
    private static final Path DEBIAN_ETCD = Path.of("/usr/bin/etcd");
    static final String BOTH_CPUS = "0,1";

    private static final int SMOKE_CLIENTS_MAX = 6;

    final List<String> groups = new ArrayList<>();
    List<Age> ages = List.of(Age.values());

    /** The age of the rows that are being measured. */
    Age age = Age.NEW;

    int rounds = 3;
    int productionRounds = 1;
    double scale = 1;
    String serverCpus = "0";
    Path etcd = peer("3.7");
    Path etcdWithV2 = peer("3.5");

    @Nullable
    Path chart;

    /** etcd's {@code tools/benchmark}. */
    final @Nullable String loadTool = System.getenv("LOAD_TOOL");

    long storeKeys = 300_000;
    int storeValueBytes = 4_000;
    boolean quoinAlone;
    String engine = "";
    final List<Path> bundles = new ArrayList<>();
    boolean smoke;
    int leaderKills = 40;
    int updateRate = 5;
    int soakMinutes = 60;
    String soakMemory = "512m";
    private Pattern only = Pattern.compile("");

    private static Path peer(String release) {
        return Path.of(System.getProperty("benchmark.peers", "."), release, "etcd")
                .normalize();
    }

    static Options parse(String[] args) {
        Options options = new Options();
        if (List.of(args).contains("--wide")) {
            options.etcd = peer("3.6");
        }
        for (String arg : args) {
            String value = arg.substring(arg.indexOf('=') + 1);
            switch (arg.contains("=") ? arg.substring(0, arg.indexOf('=')) : arg) {
                case "--production",
                        "--member",
                        "--archive",
                        "--cluster",
                        "--catch-up",
                        "--wide",
                        "--starts",
                        "--large",
                        "--store",
                        "--objects",
                        "--light",
                        "--distributions",
                        "--first-million",
                        "--paced",
                        "--soak",
                        "--limits",
                        "--encryption",
                        "--recipes",
                        "--growth",
                        "--swaps",
                        "--rollout",
                        "--million" -> options.groups.add(arg);
                case "--etcd" -> options.etcd = Path.of(value).toAbsolutePath();
                case "--ages" -> options.ages = ages(value);
                case "--chart" -> options.chart = Path.of(value);
                case "--keys" -> options.storeKeys = Long.parseLong(value);
                case "--value-bytes" -> options.storeValueBytes = Integer.parseInt(value);
                case "--engine" -> options.engine = value;
                case "--bundle" -> options.bundles.add(Path.of(value));
                case "--quoin-alone" -> options.quoinAlone = true;
                case "--rounds" -> {
                    options.rounds = Integer.parseInt(value);
                    options.productionRounds = options.rounds;
                }
                case "--scale" -> options.scale = Double.parseDouble(value);
                case "--server-cpus" -> options.serverCpus = value;
                case "--shared" -> options.serverCpus = BOTH_CPUS;
                case "--only" -> options.only = Pattern.compile(value);
                case "--leader-kills" -> options.leaderKills = Integer.parseInt(value);
                case "--update-rate" -> options.updateRate = Integer.parseInt(value);
                case "--minutes" -> options.soakMinutes = Integer.parseInt(value);
                case "--memory" -> options.soakMemory = value;
                case "--smoke" -> {
                    options.etcd = DEBIAN_ETCD;
                    options.etcdWithV2 = DEBIAN_ETCD;
                    options.rounds = 1;
                    options.scale = 0.0005;
                    options.smoke = true;
                    options.ages = List.of(Age.ORDINARY);
                    options.leaderKills = 1;
                    options.serverCpus = BOTH_CPUS;
                }
                default -> {
                    System.out.println(HELP);
                    System.exit(arg.equals("--help") ? 0 : 2);
                }
            }
        }
        if (options.groups.isEmpty()) {
            options.groups.addAll(List.of("--first-million", "--production", "--light", "--starts", "--distributions"));
        }
        return options;
    }

    private static List<Age> ages(String names) {
        List<String> given = List.of(names.split(",", -1));
        List<Age> known = Stream.of(Age.values())
                .filter(age -> given.contains(age.toString()))
                .toList();
        if (known.size() != given.size()) {
            System.err.println("benchmark: --ages is \"" + names + "\": give some of new,ordinary,hot");
            System.exit(2);
        }
        return known;
    }

    /** Whether a row is asked for. */
    boolean wants(String name) {
        return only.matcher(name).find();
    }

    long scaled(long count) {
        return Math.max(1, Math.round(count * scale));
    }

    /** The number of requests in a row. */
    long requests(long count) {
        return scaled(age == Age.NEW ? Math.min(count, Age.FIRST_REQUESTS) : count);
    }

    /** How often a load runs uncounted before its row. That is only done for a hot server. */
    int warmUps(int runs) {
        return age == Age.HOT && !smoke ? runs : 0;
    }

    /** A count that only a smoke run lowers, because less of it would measure something else. */
    long unscaled(long usual, long inSmokeRun) {
        return smoke ? inSmokeRun : usual;
    }

    /** A number of connections or clients. */
    int width(int usual) {
        return smoke ? Math.min(usual, SMOKE_CLIENTS_MAX) : usual;
    }

    private static final String HELP = """
            Compares Quoin with etcd in interleaved rounds, and prints Markdown tables of both figures and their ratios.

            Without a group, these five run:
              --first-million   the first million puts of three new members with mutual TLS, with the driver on the same two processors.
                                The driver is etcd's tools/benchmark where LOAD_TOOL names it
              --production      other loads of such a cluster; those of Kubernetes where KUBE_APISERVER names a kube-apiserver
              --light           three members of each at the same time: memory and CPU time under a few updates a second
              --starts          starts, restarts and etcdctl; through kube-apiserver where KUBE_APISERVER names one
              --distributions   the size, start and memory of custom distributions

            Further groups; several may be given:
              --wide            every feature through every interface, each with a small and a large input, worst row first. It
                                compares with etcd 3.6, which is the fastest, and for v2 with 3.5. Most gRPC rows need LOAD_TOOL
              --member          requests to one member; the v2 rows compare with etcd 3.5
              --large           values of 10 kB and 1 MB, and a list of 100 MB
              --store           1.2 GB of objects like those of Kubernetes, once, on both processors: lists and maintenance beside 300
                                watched updates a second, restarts, a new member and a restore
              --objects         three members with mutual TLS: values of 4 kB and of 100 kB
              --paced           the load of --light for an hour, while leaders fail ("paced"), the same load beside busy loops
                                ("overloaded"), and lone puts ("mutual TLS")
              --soak            three members of Quoin alone under the load of --light, while leaders fail: their memory, threads,
                                open files and disk space, minute by minute
              --million         a million keys: requests, memory, disk, defragmentation and a restart
              --growth          the CPU time of five jobs at one size and at ten times that size
              --cluster         three members of each
              --catch-up        three members with 500 MB and a heap of 256 MiB, once, under steady writes of 256 B, 100 kB and 1 MB:
                                a checkpoint, a new member behind a slow link, a paused or stopped follower, and a rolling
                                restart. It needs 16 GB of memory and 40 GB of disk, or a third of that for one size
              --archive         three members with and without a continuous backup, and its export
              --swaps           updates of the leader's bundles beside restarts of etcd's leader, and switches of its storage engine
                                beside defragmentations
              --rollout         quoin deploy of the bundle server to three members, beside a rolling restart of etcd
              --limits          one user beside another who floods, and whom Quoin limits to 100 requests a second
              --encryption      a member with encryption at rest beside the same member without it: puts, and lists and
                                restarts with the data of --store
              --recipes         the Java client's lock: a crowd of threads, idle candidates of Spring, and two clients beside jetcd's

            Options:
              --ages=LIST       the ages at which a group runs (all): new, in its first 10,000 requests; ordinary, after 50,000 of
                                mixed kinds; and hot, after a million. etcd gets at most 5,000. --first-million, --starts,
                                --distributions and --soak begin new
              --etcd=FILE       the baseline (3.7, or 3.6 with --wide, from itests/compat/peers/build); may be another Quoin's bin/etcd
              --chart=FILE      where --first-million writes an SVG of the throughput over the puts served
              --keys=N          the keys of --store (300000)
              --value-bytes=N   the mean size of their values (4000)
              --engine=NAME     the storage engine of Quoin's members (xodus)
              --bundle=JAR      a bundle to add to Quoin's members, such as that of --engine=rocksdb
              --quoin-alone     --store leaves etcd out, to show how Quoin's figures grow with the data
              --only=REGEX      only the rows in whose name REGEX is found
              --rounds=N        rounds of each row (3; 1 for --first-million and --production)
              --scale=X         times as many requests (1)
              --server-cpus=L   processors of the servers (0); DRIVER_CPUS sets the driver's (1)
              --shared          servers and driver share processors 0 and 1
              --leader-kills=N  how often --cluster kills the leader (40)
              --update-rate=N   the updates a second of --light, --paced and --soak (5)
              --minutes=N       the length of --soak (60)
              --memory=SIZE     the memory for which the members of --soak size themselves (512m)
              --smoke           a few requests from a few clients, beside /usr/bin/etcd; the figures mean nothing

            QUOIN_HOME is the distribution, and QUOIN_JAVA its JVM.""";
}
