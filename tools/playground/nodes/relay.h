/* Forwards the traffic between the playground's etcd members. A relay can drop that traffic, so it simulates a network
 * partition without a firewall. */
#ifndef PLAYGROUND_NODES_RELAY_H
#define PLAYGROUND_NODES_RELAY_H

/* The Unix sockets of a node, in the playground's directory. etcd requires the form host:port. */
#define RELAY_SOCKET "relay:%d"
#define PEER_SOCKET "peer:%d"

/* Forwards connections to the member of node `id`, and drops those from or to a partitioned node.
 * Runs in the playground's directory. Returns an exit code only if it cannot listen. */
int relay_main(int id);

#endif
