package dev.quoin.spring;

import dev.quoin.client.Client;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** Spring Integration's registry of locks. Its type has a parameter from version 7 on, which leaves its binary form the same. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockRegistry.class)
class LockConfiguration {
    @Bean
    @ConditionalOnMissingBean
    LockRegistry quoinLockRegistry(Client client, QuoinProperties properties) {
        QuoinProperties.Locks locks = properties.lock();
        if (locks.ttl().toSeconds() < 1) {
            throw Property.invalid("lock.ttl", locks.ttl(), "it must be at least 1s");
        }
        return key -> {
            if (!(key instanceof String name)) {
                throw new IllegalArgumentException(
                        "the key of a lock must be a String, which is the same in every process");
            }
            // A lock waits for all keys below its name and a slash, so "a" would otherwise wait for "a/b".
            return client.mutex(locks.prefix() + name.replace("%", "%25").replace("/", "%2F"), locks.ttl())
                    .asLock();
        };
    }
}
