package dev.quoin.launcher;

import dev.quoin.launcher.process.DnsCache;
import dev.quoin.os.WindowsArguments;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The main class of the {@code .cmd} scripts. It takes the arguments from {@link WindowsArguments}, and builds the class
 * path of a tool, which may be longer than the 8,191 characters that {@code cmd.exe} allows in a line.
 */
public final class WindowsMain {
    private static final List<String> ETCDCTL_LIBRARIES =
            List.of("etcdctl.jar", "picocli.jar", "client.jar", "jna.jar");
    private static final List<String> TOOL_LIBRARIES = List.of(
            "launcher.jar",
            "ctl.jar",
            "shell.jar",
            "lib.log.jar",
            "picocli.jar",
            "client.jar",
            "archiver.jar",
            "snakeyaml.jar");

    private WindowsMain() {}

    /** Takes only the name of the program. */
    public static void main(String[] name) throws Throwable {
        DnsCache.shorten();
        List<String> arguments =
                WindowsArguments.split(Objects.requireNonNullElse(System.getenv(WindowsArguments.VARIABLE), ""));
        switch (name[0]) {
            case "etcd" -> Main.main(arguments.toArray(String[]::new));
            case "etcdctl" -> run("dev.quoin.etcdctl.Etcdctl", classPath(ETCDCTL_LIBRARIES, "etcdctl"), arguments);
            case "etcdutl" -> run("dev.quoin.ctl.etcdutl.Etcdutl", classPath(TOOL_LIBRARIES, "all"), arguments);
            case "quoin" -> runQuoin(arguments);
            default -> throw new IllegalArgumentException("there is no program " + name[0]);
        }
    }

    @SuppressWarnings("SystemConsoleNull") // windows.options asks for the console that is null without a terminal
    private static void runQuoin(List<String> arguments) throws Throwable {
        System.getProperties().putIfAbsent("quoin.terminal", Boolean.toString(System.console() != null));
        List<URL> classPath = classPath(TOOL_LIBRARIES, "all");
        if (arguments.contains("archive")) {
            addJars("lib/archiver", classPath);
        }
        run("dev.quoin.ctl.quoin.Quoin", classPath, arguments);
    }

    /** Returns the given jars of {@code lib}, followed by the bundles that {@code lib/LIST.bundles} names. */
    private static List<URL> classPath(List<String> libraries, String list) throws IOException {
        List<URL> classPath = new ArrayList<>();
        for (String library : libraries) {
            addJars("lib/" + library, classPath);
        }
        for (String bundle : Files.readAllLines(inHome("lib/" + list + ".bundles"))) {
            addJars(bundle, classPath);
        }
        return classPath;
    }

    /** Adds a jar, or all jars below a directory. A custom distribution may lack either. */
    private static void addJars(String place, List<URL> classPath) throws IOException {
        if (!Files.exists(inHome(place))) {
            return;
        }
        try (Stream<Path> files = Files.walk(inHome(place), FileVisitOption.FOLLOW_LINKS)) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                classPath.add(jar.toUri().toURL());
            }
        }
    }

    private static Path inHome(String place) {
        return Path.of(System.getProperty("quoin.home", "."), place);
    }

    private static void run(String mainClass, List<URL> classPath, List<String> arguments) throws Throwable {
        ClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        try {
            loader.loadClass(mainClass).getMethod("main", String[].class).invoke(null, (Object)
                    arguments.toArray(String[]::new));
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
