package dev.quoin.os;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How one program of the distribution starts another.
 *
 * @param words the command line
 * @param variables what must be added to the environment
 */
public record ToolCommand(List<String> words, Map<String, String> variables) {
    /** Returns the command for the program {@code bin/NAME} of the distribution in {@code home}. */
    public static ToolCommand of(Path home, String name, List<String> arguments) {
        if (!Platform.WINDOWS) {
            String script = home.resolve("bin").resolve(name).toString();
            return new ToolCommand(
                    Stream.concat(Stream.of(script), arguments.stream()).toList(), Map.of());
        }
        // The script is not used, because cmd.exe would interpret characters such as & and % in the arguments.
        return new ToolCommand(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@" + home.resolve("lib/windows.options"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Dquoin.home=" + home,
                        "dev.quoin.launcher.WindowsMain",
                        name),
                Map.of(WindowsArguments.VARIABLE, WindowsArguments.join(arguments)));
    }
}
