package dev.quoin.itests.osgi.application;

/** Says in which process it runs. */
public final class ProcessGreeter implements Greeter {
    @Override
    public String greet(String name) {
        return "hello " + name + " from " + ProcessHandle.current().pid();
    }
}
