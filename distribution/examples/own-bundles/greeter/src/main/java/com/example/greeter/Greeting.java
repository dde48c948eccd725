package com.example.greeter;

final class Greeting {

    private Greeting() {}

    static String to(String name) {
        return "Hello, " + name + "!";
    }
}
