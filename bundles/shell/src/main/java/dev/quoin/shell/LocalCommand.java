package dev.quoin.shell;

import dev.quoin.api.operations.OperationException;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import dev.quoin.shell.commands.AdminException;
import dev.quoin.shell.commands.Connection;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** One run of a shared command, for the member in this framework. */
final class LocalCommand extends QuoinCommand {
    private final AdminGrpc.AsyncService admin;

    LocalCommand(AdminGrpc.AsyncService admin) {
        this.admin = admin;
    }

    @Override
    protected Supplier<Connection> member() {
        return () -> LocalConnection.to(admin);
    }

    CommandLine parser() {
        return new CommandLine(this)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
    }

    /**
     * Prints to the calling thread's standard output. A shell has no exit status, so a failure is thrown, with what {@code
     * bin/quoin} prints to standard error.
     */
    void execute(String version, String... words) throws OperationException {
        StringWriter errors = new StringWriter();
        StringWriter help = new StringWriter();
        CommandLine line = parser().setOut(new PrintWriter(help))
                .setErr(new PrintWriter(errors))
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (!(failure instanceof AdminException)) {
                        throw failure;
                    }
                    command.getErr().println(failure.getMessage());
                    return CommandLine.ExitCode.SOFTWARE;
                });
        setVersion(line, version);
        int status = line.execute(words);
        System.out.print(help);
        String message = errors.toString().strip();
        // A member that does not serve is an answer of status, and its failure only with --check.
        if (status != 0 && !(words[0].equals("status") && message.isEmpty())) {
            throw new OperationException(message.isEmpty() ? "the operation did not complete" : message, "");
        }
        if (!message.isEmpty()) {
            System.err.println(message);
        }
    }
}
