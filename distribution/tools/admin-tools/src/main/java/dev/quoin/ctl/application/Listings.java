package dev.quoin.ctl.application;

import com.google.gson.GsonBuilder;
import dev.quoin.client.Client;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Model.CommandSpec;

/** Reads keys, and prints what a command made of them. */
final class Listings {
    private Listings() {}

    static List<KeyValue> read(Client client, RangeRequest.Builder range) throws CommandException {
        try {
            return client.range(range.build()).join().getKvsList();
        } catch (CompletionException e) {
            throw new CommandException(String.join(",", client.endpoints()) + ": " + Clients.reason(e), e);
        }
    }

    /** Prints the text, or with {@code -w json} the object. */
    static void print(CommandSpec spec, String text, Object json) {
        PrintWriter out = spec.commandLine().getOut();
        if (spec.root().userObject() instanceof QuoinCommand quoin && quoin.isJson()) {
            out.println(new GsonBuilder().disableHtmlEscaping().create().toJson(json));
        } else {
            out.print(text);
        }
        out.flush();
    }
}
