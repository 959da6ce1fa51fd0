/* The commands of lokt. Each takes its arguments without its own name, NULL-terminated, and
 * returns the exit code. */
#ifndef TOOLS_COMMANDS_H
#define TOOLS_COMMANDS_H

int guard_main(int argc, char **argv);
int lock_main(int argc, char **argv);
int unlock_main(int argc, char **argv);
int queue_main(int argc, char **argv);
int renew_main(int argc, char **argv);
int status_main(int argc, char **argv);
int jobs_main(int argc, char **argv);
int exists_main(int argc, char **argv);
int wait_main(int argc, char **argv);
int cron_main(int argc, char **argv);
int why_main(int argc, char **argv);
int audit_main(int argc, char **argv);
int stats_main(int argc, char **argv);
int last_main(int argc, char **argv);
int freeze_main(int argc, char **argv);
int unfreeze_main(int argc, char **argv);
int declare_main(int argc, char **argv);
int export_main(int argc, char **argv);
int import_main(int argc, char **argv);
int top_main(int argc, char **argv);
int doctor_main(int argc, char **argv);
int prime_main(int argc, char **argv);
int mount_main(int argc, char **argv);
int unmount_main(int argc, char **argv);
int name_main(int argc, char **argv);
int demo_main(int argc, char **argv);

#endif
