package dev.quoin.launcher;

import dev.quoin.launcher.process.DnsCache;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The main class of all programs in {@code bin}. It gives the process the name of the script that started it, so that
 * {@code pgrep etcd} and {@code top} show that name instead of {@code java}, and then calls the program's own main class.
 */
public final class Named {
    private Named() {}

    /** Takes the name, the program's main class, and the program's arguments. */
    public static void main(String[] arguments) throws Throwable {
        rename(arguments[0]);
        DnsCache.shorten();
        String[] command = Arrays.copyOfRange(arguments, 1, arguments.length);
        System.setProperty("sun.java.command", String.join(" ", command));
        try {
            Class.forName(command[0]).getMethod("main", String[].class).invoke(null, (Object)
                    Arrays.copyOfRange(command, 1, command.length));
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static void rename(String name) {
        try (OutputStream comm = new FileOutputStream("/proc/self/comm")) {
            comm.write(name.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // Only Linux has this file. Elsewhere the process keeps the name java.
        }
    }
}
