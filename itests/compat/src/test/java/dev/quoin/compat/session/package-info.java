/**
 * One session, written down as data, held with the real etcd and with Quoin, and the two transcripts compared.
 *
 * <p>A script ({@code src/test/resources/session/*.txt}) is a list of steps:
 *
 * <pre>
 * options --max-txn-ops=8              flags of the server, before the first step
 * levels 3.5-3.6                       what follows is for these levels only; also 3.6-, -3.5, and - for all
 * == KV.Range: limit, more             what the steps below are about: RPC, then field, option or error
 * KV/Range key: "a" limit: 2           a unary call, the request in protobuf's text format
 * repeat 5 KV/Put key: "k${i}"         the same call for i = 1…5
 * with hasleader=true KV/Range key: "a"  the same call with metadata
 * login alice secret                   authenticates; the calls and streams that follow carry the token
 * as alice                             goes back to the token of an earlier login, or to none as "nobody"
 * gzip KV/Range key: "a"               the same call with a compressed request
 * raw KV/Range 0aff                    a call whose request is these bytes
 * open w Watch/Watch                   opens a stream by the name of w
 * send w create_request { key: "a" }   one message on it
 * receive w 2                          the next two messages from the server, or its status
 * half w                               ends the client's half
 * close w                              ends the client's half and waits for the status
 * reset w                              drops the stream
 * etcdctl get a -w json                runs etcdctl (v3); further lines are its input, "." an empty one
 * http GET /version                    a page; further lines are headers
 * json /v3/kv/put {"key":"YQ=="}       a request to the JSON gateway; further lines are headers
 * await /version 3.6.0                 waits until a page contains a text
 * metrics etcd_                        names and types of the metrics that begin so
 * </pre>
 *
 * An indented line continues the line above it. {@code ${x*100}} is a hundred times x,
 * {@code $MEMBER}, {@code $HEX} and {@code $PEER} are the member's id, the same in hex, and its peer URL. {@code ~differs NAME} before a
 * step says that the two answer differently on purpose and that the section NAME of
 * {@code distribution/docs/differences.md} tells why; such a step has to differ. {@code ~differs 3.6- NAME}
 * says so for some levels only.
 */
@NullMarked
package dev.quoin.compat.session;

import org.jspecify.annotations.NullMarked;
