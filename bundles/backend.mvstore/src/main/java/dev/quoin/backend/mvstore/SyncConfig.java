package dev.quoin.backend.mvstore;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The member's setting that concerns this engine, named like etcd's flag. */
@ObjectClassDefinition(name = "Quoin MVStore engine", pid = SyncConfig.PID)
@interface SyncConfig {

    String PID = "dev.quoin.member";

    @AttributeDefinition(description = "Disable fsync; a power loss can lose acknowledged writes")
    boolean unsafe$_$no$_$fsync() default false;
}
