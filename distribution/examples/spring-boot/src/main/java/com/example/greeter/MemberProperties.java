package com.example.greeter;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

@ConfigurationProperties("member")
record MemberProperties(
        String name, String dataDirectory, String clientUrl, String peerUrl, String cluster, DataSize heap) {}
