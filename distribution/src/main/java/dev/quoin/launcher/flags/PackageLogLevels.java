package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.lib.log.LogLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code --log-package-levels}: etcd's package names, translated to the loggers that do the same work here. */
record PackageLogLevels(Map<String, LogLevel> levels) {

    private static final String ALL = "*";
    private static final String LAUNCHER = "etcdmain";

    /** Logger names below {@code dev.quoin}. The longest name that matches a logger wins. */
    private static final Map<String, List<String>> LOGGERS = Map.ofEntries(
            Map.entry("alarm", List.of("server.apply.Alarms", "server.proposal.NoSpaceAlarm")),
            Map.entry("auth", List.of("auth", "server.service.auth")),
            Map.entry("compactor", List.of("server.service.kv.Compactor")),
            Map.entry("discovery", List.of("discovery")),
            Map.entry("embed", List.of("endpoint")),
            Map.entry("etcdserver", List.of("server")),
            Map.entry("etcdserver/api/etcdhttp", List.of("server.http", "server.service.cluster.MembersHandler")),
            Map.entry("etcdserver/api/v2http", List.of("v2")),
            Map.entry("etcdserver/api/v3rpc", List.of("v3")),
            Map.entry("etcdserver/auth", List.of("v2.auth")),
            Map.entry("etcdserver/membership", List.of("server.membership", "server.apply.ConfChangeApplier")),
            Map.entry("mvcc", List.of("mvcc")),
            Map.entry("mvcc/backend", List.of("backend")),
            Map.entry("proxy/httpproxy", List.of("proxy")),
            Map.entry("raft", List.of("raft", "server.raft", "server.concurrent")),
            Map.entry("rafthttp", List.of("peer", "server.peers")),
            Map.entry("snap", List.of("snapshot")),
            Map.entry("wal", List.of("wal")));

    static final PackageLogLevels NONE = new PackageLogLevels(Map.of());

    /** Reads {@code etcdmain=CRITICAL,etcdserver=DEBUG}. As in etcd, unknown packages are ignored. */
    static PackageLogLevels parse(String text) throws FlagValueException {
        Map<String, LogLevel> levels = new LinkedHashMap<>();
        for (String setting : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] parts = setting.split("=", -1);
            if (parts.length != 2) {
                throw new FlagValueException("oddly structured `pkg=level` option: " + setting);
            }
            levels.put(parts[0], level(parts[1]));
        }
        return new PackageLogLevels(levels);
    }

    private static LogLevel level(String name) throws FlagValueException {
        return switch (name) {
            case "CRITICAL", "C" -> LogLevel.PANIC;
            case "ERROR", "0", "E" -> LogLevel.ERROR;
            case "WARNING", "1", "W", "NOTICE", "2", "N" -> LogLevel.WARN;
            case "INFO", "3", "I" -> LogLevel.INFO;
            case "DEBUG", "4", "D", "TRACE", "5", "T" -> LogLevel.DEBUG;
            default -> throw new FlagValueException("couldn't parse log level " + name);
        };
    }

    /** The level of every package that is not named. */
    Optional<LogLevel> others() {
        return Optional.ofNullable(levels.get(ALL));
    }

    Optional<LogLevel> launcher() {
        return Optional.ofNullable(levels.get(LAUNCHER));
    }

    /** The value of {@link dev.quoin.lib.log.LogSettings#LOGGER_LEVELS}. */
    String loggerLevels() {
        return levels.entrySet().stream()
                .flatMap(entry -> LOGGERS.getOrDefault(entry.getKey(), List.of()).stream()
                        .map(logger ->
                                "dev.quoin." + logger + "=" + entry.getValue().lower()))
                .collect(Collectors.joining(","));
    }
}
