/** The output formats of the v3 commands, byte for byte as etcd's {@code etcdctl} prints them. */
@NullMarked
package dev.quoin.etcdctl.output;

import org.jspecify.annotations.NullMarked;
