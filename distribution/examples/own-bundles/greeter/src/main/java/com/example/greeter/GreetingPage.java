package com.example.greeter;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import org.osgi.service.component.annotations.Component;

@Component(property = {HttpHandler.PATHS + "=/greeting", HttpHandler.LISTENERS + "=client"})
public final class GreetingPage implements HttpHandler {

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        String name = request.parameter("name");
        responder.respond(200, "text/plain; charset=utf-8", Greeting.to(name.isEmpty() ? "you" : name) + "\n");
    }
}
