package dev.quoin.launcher.flags;

import dev.quoin.lib.log.UrlCredentials;

/** The reason why the process does not start. Its {@link Form} determines how it is reported, and the exit status. */
public final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    public enum Form {
        /** The command line cannot be read: the reason and the usage on standard error, exit status 2. */
        USAGE,
        /** The settings are invalid or contradictory: logged as etcd's "failed to verify flags", exit status 1. */
        VERIFY,
        /** The start failed: logged as fatal, exit status 1. */
        FATAL,
        /** Printed as it is, without the log's form: exit status 1. */
        RAW,
        /** Logged already: exit status 1. */
        TOLD
    }

    private final Form form;

    public Refusal(Form form, String reason) {
        super(UrlCredentials.mask(reason));
        this.form = form;
    }

    public Form form() {
        return form;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    public int status() {
        return form == Form.USAGE ? 2 : 1;
    }
}
