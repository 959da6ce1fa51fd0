/* Defines what a client of etcd is configured with. A daemon that is built without the cluster includes only this of fs/net/. */
#ifndef FS_CLIENT_OPTIONS_H
#define FS_CLIENT_OPTIONS_H

#define CLIENT_MEMBERS 9 /* the most etcd servers that a client can be given */

/* The mount options for the connection to etcd. The strings must outlive the client, and are NULL if not given. */
struct client_options {
	char *etcd[CLIENT_MEMBERS]; /* https://HOST:PORT or http://HOST:PORT */
	unsigned members;
	char *ca, *cert, *key; /* paths of the files for TLS */
	char *user, *password_file;
};

#endif
