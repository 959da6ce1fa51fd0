/* Forwards the traffic between the playground's etcd members. A relay can drop that traffic, so it simulates a network
 * partition without a firewall. */
#ifndef PLAYGROUND_NODES_RELAY_H
#define PLAYGROUND_NODES_RELAY_H

/* A node's Unix sockets, in the playground's directory. Other etcd members connect to RELAY_SOCKET, and the relay
 * forwards their traffic to the node's own member at PEER_SOCKET. etcd requires names of the form host:port. */
#define RELAY_SOCKET "relay:%d"
#define PEER_SOCKET "peer:%d"

/* Forwards connections from other etcd members to the member of node `id`, and drops them if either node is partitioned
 * or paused. The working directory must be the playground's. Returns only if it cannot listen, with an exit code. */
int relay_main(int id);

#endif
