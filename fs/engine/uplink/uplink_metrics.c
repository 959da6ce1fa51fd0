/* See uplink_metrics.h. */
#include "uplink_metrics.h"

#include <stdio.h>

#include "core/view/metrics.h"

struct page {
	struct text *text;
	const char *cluster; /* the cluster's name, which needs no escapes */
};

/* Writes one sample of a metric. `state` is the value of an additional label "state", or NULL. */
static void sample(const struct page *page, const char *name, const char *state, uint64_t value)
{
	char labels[CLUSTER_NAME_MAX + 64];

	snprintf(labels, sizeof(labels), "{lokt_cluster=\"%s%s%s\"}", page->cluster,
		state ? "\",state=\"" : "", state ? state : "");
	metric_sample(page->text, name, labels, value);
}

static void metric(const struct page *page, const char *name, const char *help, uint64_t value)
{
	metric_begin(page->text, name, help);
	sample(page, name, NULL, value);
}

static void own_write(const struct page *page, const struct cluster_figures *figures)
{
	metric_begin(page->text, "cluster_state", "1 for the state that this host is in." OF_HOST);
	for (enum cluster_state state = 0; state <= CLUSTER_ENDED; state++)
		sample(page, "cluster_state", cluster_state_word(state), state == figures->state);
	metric(page, "cluster_deadline_seconds",
		"Time until this host loses its holds, unless it reaches etcd." OF_HOST,
		figures->deadline_ms);
	metric(page, "cluster_session_ttl_seconds", "The session_ttl of the session." OF_HOST,
		figures->ttl_ms);
	metric(page, "cluster_sessions_lost_total",
		"Times that this host lost its session and its holds." OF_HOST,
		figures->sessions_lost);
	metric(page, "cluster_repeats_total", "Calls to etcd that were sent again." OF_HOST,
		figures->repeats);
}

static void shared_write(const struct page *page, const struct cluster_figures *figures)
{
	metric(page, "cluster_lag_seconds", "How old this host's state may be." OF_HOST,
		figures->age_ms);
	metric_begin(page->text, "cluster_hosts", "Hosts with a session, by state." OF_CLUSTER);
	for (enum host_state state = 0; state < HOST_GONE; state++)
		sample(page, "cluster_hosts", host_state_word(state), figures->hosts[state]);
	metric(page, "cluster_commits", "Commits since the cluster was created." OF_CLUSTER,
		figures->batches);
	metric(page, "cluster_restores", "Restores of etcd." OF_CLUSTER, figures->restores);
	metric(page, "cluster_rules", "The version of the rules in force." OF_CLUSTER,
		figures->rules);
}

static void quota_write(const struct page *page, const struct cluster_figures *figures)
{
	metric(page, "etcd_quota_bytes", "The quota of etcd." OF_CLUSTER, figures->quota);
	if (figures->used)
		metric(page, "etcd_used_bytes", "The part of the quota in use." OF_CLUSTER,
			figures->used);
}

static void members_write(const struct page *page, const struct client_health *health)
{
	metric(page, "etcd_members", "Members of etcd in the option etcd." OF_CLUSTER,
		health->members);
	metric(page, "etcd_members_healthy",
		"Members that answer this host and have a leader." OF_CLUSTER, health->healthy);
	metric(page, "etcd_members_alarmed", "Members that report an alarm." OF_CLUSTER,
		health->alarmed);
	if (health->expires_ms > 0)
		metric(page, "etcd_certificate_expiry_timestamp_seconds",
			"When the first certificate of this host or a member expires." OF_HOST,
			(uint64_t)health->expires_ms);
}

void uplink_metrics(const struct cluster *cluster, const struct client *client, struct text *text)
{
	const struct cluster_figures figures = cluster_figures(cluster);
	const struct client_health health = client_health(client);
	const struct page page = {text, figures.name};

	own_write(&page, &figures);
	if (cluster_is_loaded(cluster))
		shared_write(&page, &figures);
	quota_write(&page, &figures);
	members_write(&page, &health);
}
