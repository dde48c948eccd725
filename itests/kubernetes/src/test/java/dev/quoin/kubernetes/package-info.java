/** The built operator against a real control plane and a stand-in for the kubelet. */
@NullMarked
package dev.quoin.kubernetes;

import org.jspecify.annotations.NullMarked;
