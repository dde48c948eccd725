/**
 * This package looks after the membership of a member with {@code --members} or {@code --join}. {@code AutomaticMembership} is its facade.
 *
 * <p>One rule says who votes: <b>a member gets a vote if a majority of the voters list its name and URL, and keeps it while they list its
 * name.</b> A list counts only while its voter runs with it. A voter that runs without a list never agrees to a removal, and leaves an
 * admission to the voter that decides it.
 *
 * <p>Members ask each other for their {@code PeerState}. An answer counts only if its token is the member's own, and its name or its IDs
 * are those of the entry that was asked. Any other answer is silence. {@code ClusterToken} keeps the token out of the answers. {@code Planner} takes a {@code View} of the answers, and returns one
 * {@code Step} without any I/O. {@code Histories} tells it how two members' data is related. {@code ClusterSearch}, {@code Rounds} and
 * {@code Admissions} collect the views, {@code Actions} carries out the steps, and only {@code ObsoleteData} moves data.
 *
 * <p>In each part of the table, the first row that applies decides. Each row has a test whose name begins with the row's label.
 *
 * <pre>
 * A member without data (SearchRules)
 * N1  another process with its name answers at its listed URL         wait
 * N2  no answer has data, and a listed member is silent               wait
 * N3  no answer has data, but its former follower calls, or it has    wait
 *     set aside or given up data, or it expects a cluster and nobody
 *     was told to bootstrap
 * N4  all report that they have no data                               propose a cluster; begin when all propose the same
 * N5  the answers have two histories, and neither is the chosen one   wait
 * N6  its ID has served before, or was removed                        draw another ID
 * N7  the cluster's version is above its own                          refuse to start
 * N8  the cluster has its ID                                          begin
 * N9  the cluster has no leader                                       wait; name the member to force unless a majority of the voters run
 * N10 its list names no quorum of the cluster                         wait
 * N11 otherwise                                                       ask to join
 *
 * A member with data, before it enters Raft and then each second (Planner)
 * D1  it was just restored, and a cluster has run from that snapshot  set the data aside
 * D2  it was just restored, and a cluster has its IDs and other data  refuse to start
 * D3  its log is older than what it has acknowledged                  set the data aside if it may join again
 * D4  it has no list, votes alone, and another history's leader calls set the data aside, where nothing replaces it
 *     or, before its first write, any member of that history
 * D5  it was removed as it left or joined, and may join again         set the data aside
 * D6  V2 to V4 have removed it, and its own list has its name         set the data aside
 * D7  it was removed otherwise, as by a client's request              stop, and say why
 * D8  a copy of it runs, and it is the second of the two              start again, and then set the data aside
 * D9  an operator asks it to continue alone                           do so if no leader can be found
 * D10 another history prevails, by H1 to H8                           stop serving, and then set the data aside
 *     or it votes alone, has no write, and its former follower calls
 * D11 there is another history, and its own lacks a listed majority   stand apart; after a force, go on admitting
 * D12 its voters are no majority of the list, and it has not asked    ask before it serves
 * D13 it has no leader, no majority of the voters run, and one may    wait, and name the member to force
 *     be gone for good
 * D14 the cluster has it at another URL                               announce its URL, once another member reaches it there
 * D15 it has not caught up, or nobody connects to it                  wait
 * D16 it is a learner that the voters' lists deny a vote              serve without a vote
 * D17 it is a learner, and the quorum would depend on it              wait
 * D18 it is a learner                                                 ask for its promotion
 * D19 it leads, and one of V2 to V4 applies                           take that step; hand over before its own removal
 * D20 otherwise                                                       serve
 * A report of its removal counts only if no quorum counts on it.
 *
 * A voter that a newcomer or a learner asks (VoteRules). With authentication, it trusts those that the majority lists or that have a peer certificate
 * V1  the newcomer does not answer at its URLs, or its ID is used up  refuse
 *     or it is not trusted
 * V2  the majority lists it, and a silent member has its name or URL  remove that one: at once if it has both, else after 30 s
 * V3  the majority does not list a voter's name                       remove it if its own list lacks it too, or after 30 s of silence
 * V4  a learner has joined by itself                                  remove it if its own list lacks it, it is not trusted, or after 30 s of silence
 * V5  it is a learner that has caught up                              promote it if the majority lists it, and no voter has its name
 * V6  another learner is about to vote, or a former self has its URL  refuse for now
 * V7  there is room for a learner, or all members take one more       add it as a learner
 * V8  otherwise                                                       add it as a voter if V5 would, and the quorum stays as large
 * No voter is removed unless the others are a connected quorum.
 * With --join, the newcomer itself follows V2, V4 and V7 (RemovalRules). --join-replace stands for the majority's list, and needs 5 s of silence.
 *
 * Whether another history prevails over a member's own, for D10 (Histories). A history begins with a force or a restore, whose raise of the revision is no write
 * H1  the other side does not list the member's name and URL          no
 * H2  only the other side has begun anew                              yes if it was forced with all that the member has, left the member behind, and
 *                                                                     the member has no leader, or has not served while the other side took writes
 * H3  the member has taken a write since its history began            no
 * H4  only the member has begun anew                                  yes if it left the other side behind, which has a leader and no older revision
 * H5  they began from different data, or the other side from less     no
 * H6  the other side has taken a write since                          yes
 * H7  only one side has a majority of the list                        yes if that is the other side
 * H8  otherwise                                                       yes if the other history began at the higher revision, or else has the lower ID
 * </pre>
 */
@NullMarked
package dev.quoin.server.admission;

import org.jspecify.annotations.NullMarked;
