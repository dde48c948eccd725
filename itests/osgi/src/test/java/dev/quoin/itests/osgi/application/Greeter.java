package dev.quoin.itests.osgi.application;

/** A service that is called from another framework. */
public interface Greeter {
    String greet(String name);
}
