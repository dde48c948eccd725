/**
 * Authentication and authorization of the built distribution, alone and together with etcd members.
 *
 * <p>Every RPC is called by every kind of caller, also over the gateway. Takeover, restore and write-back are tested
 * with authentication enabled.
 */
@NullMarked
package dev.quoin.compat.auth;

import org.jspecify.annotations.NullMarked;
