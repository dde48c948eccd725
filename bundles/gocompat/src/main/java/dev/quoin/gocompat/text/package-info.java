/** Tables and sizes as the libraries of etcd's tools print them. */
@NullMarked
package dev.quoin.gocompat.text;

import org.jspecify.annotations.NullMarked;
