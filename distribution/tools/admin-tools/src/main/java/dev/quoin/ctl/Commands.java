package dev.quoin.ctl;

import dev.quoin.etcdctl.cli.Endpoints;
import dev.quoin.os.BlockingOutput;
import dev.quoin.os.FailureText;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.FileDescriptor;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.LogManager;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The parser settings and error reporting that all commands share. */
public final class Commands {
    private Commands() {}

    /**
     * The command line of a picocli command. As with etcd's tools, the last of a repeated option wins and {@code @} has
     * no special meaning. A failure is printed without a stack trace.
     */
    public static CommandLine parser(Object command) {
        CommandLine parser = new CommandLine(command);
        IParameterExceptionHandler usual = parser.getParameterExceptionHandler();
        return parser.setParameterExceptionHandler(
                        (mistake, arguments) -> usual.handleParseException(withoutValue(mistake), arguments))
                .registerConverter(Path.class, Commands::path)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(Commands::execute)
                .setExecutionExceptionHandler((failure, line, parsed) -> report(failure, line));
    }

    /** Names an unknown option without what follows it, because it may be a misspelled {@code --password}. */
    private static ParameterException withoutValue(ParameterException mistake) {
        if (mistake instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
            String name = unmatched.getUnmatched().get(0).split("=", 2)[0];
            return new UnmatchedArgumentException(mistake.getCommandLine(), List.of(name));
        }
        return mistake;
    }

    /** The tools use the bundles' classes, of which a custom distribution may lack some. */
    private static int execute(ParseResult parsed) {
        try {
            return new CommandLine.RunLast().execute(parsed);
        } catch (OutOfMemoryError e) {
            String problem =
                    "out of memory (" + e.getMessage() + "); raise the heap, for example with QUOIN_JAVA_OPTS=-Xmx2g";
            return report(new CommandException(problem), parsed.commandSpec().commandLine());
        } catch (NoClassDefFoundError e) {
            String missing = "this command needs a distribution with the feature server; missing: " + e.getMessage();
            return report(new CommandException(missing), parsed.commandSpec().commandLine());
        }
    }

    /** An empty value is usually an unset shell variable, and must not stand for the working directory. */
    private static Path path(String value) {
        if (value.isEmpty()) {
            throw new TypeConversionException("the path is empty");
        }
        return Path.of(value);
    }

    private static int report(Exception failure, CommandLine line) {
        line.getErr().println(line.getCommandSpec().root().name() + ": " + message(failure));
        return CommandLine.ExitCode.SOFTWARE;
    }

    /** Keeps the libraries' log lines about sockets off the terminal. */
    public static void silenceLibraries() {
        LogManager.getLogManager().reset();
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    /** Makes {@link System#out} wait for its reader. The JDK's stream drops what a full non-blocking pipe refuses. */
    public static void blockOnOutput() {
        System.setOut(new PrintStream(BlockingOutput.of(FileDescriptor.out), true, System.out.charset()));
    }

    /** A key with its control characters escaped. */
    public static String printable(String key) {
        return Pattern.compile("\\p{Cc}")
                .matcher(key)
                .replaceAll(found -> "\\\\x%02x".formatted((int) found.group().charAt(0)));
    }

    /** What to tell the user of a failure. */
    public static String message(Exception failure) {
        String advice = failure instanceof AccessDeniedException ? "; run this command as the member's user" : "";
        return Endpoints.withoutUsers(FailureText.of(failure)) + advice;
    }
}
