# Alert rules for rafty-vertx. Copy this file, and list it under rule_files in prometheus.yml.
# Give each cluster its own job. Two rules name the job "rafty": adapt them, and repeat them for each further cluster.
# Critical alerts need a person now; warnings, within hours.
groups:
  - name: rafty
    rules:
      # The best view counts: a server behind a firewall that refuses connections takes the others for dead.
      - alert: RaftyMajorityLost
        expr: max by (job, group) (rafty_quorum_margin) < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }}/{{ $labels.group }} has stopped: too few voters answer.
          description: >-
            Run `rafty status`, and start the servers that it names, with their data folders. Leave the others running.
            If the disks are permanently lost, see "Disaster recovery" in the manual.

      # Also for a majority that has gone silent, as in a power failure: the margin of the survivors is then NaN.
      - alert: RaftyNoLeader
        expr: >-
          max by (job, group) (rafty_role{role="leader"}) == 0
          and max by (job, group) (rafty_leaderless_seconds) > 0
          unless max by (job, group) (rafty_quorum_margin) < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }}/{{ $labels.group }} has no leader.
          description: >-
            Run `rafty status`, and start or reconnect the servers that do not answer. If all answer, look for
            ConnectionFailing and DiskStalled in the logs.

      # When all servers are down, none is left to report a lost majority.
      - alert: RaftyNoMetrics
        expr: absent(rafty_running{job="rafty"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            No server of {{ $labels.job }} delivers metrics.
          description: >-
            Start the servers. If they run, check the name and the targets of the job in Prometheus.

      - alert: RaftyStateMachineFailed
        expr: rafty_state_machine_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} has failed at a command and applies no
            more.
          description: >-
            Find StateMachineFailed in its log, fix the cause, and restart it. If all servers have failed, see "A
            command that fails everywhere" in the manual.

      - alert: RaftyReplicasDiffer
        expr: rafty_state_diverged == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            The state of server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} differs from that of others.
          description: >-
            It serves nothing, or may answer wrongly. Run rafty status, and see "Replicas differ" in the manual.

      # A single server never has a margin.
      - alert: RaftyNoMargin
        expr: max by (job, group) (rafty_quorum_margin) == 0 and max by (job, group) (rafty_members) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.job }}/{{ $labels.group }} works, but the next loss stops it.
          description: >-
            Do not stop or upgrade any server now. Run `rafty status`, and start or replace the missing voter. If there
            are only two voters, add a third.

      - alert: RaftyServerNotScraped
        expr: up{job="rafty"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Prometheus cannot scrape {{ $labels.instance }}.
          description: >-
            Start the server. If it runs, see the error on the Targets page of Prometheus.

      - alert: RaftyNodeStopped
        expr: rafty_running == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} does not run, although its process does.
          description: >-
            Find Failed in its log, fix the cause, and restart the process.

      - alert: RaftyMemberLost
        expr: max by (job, group, peer) (rafty_peer_alive) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.peer }} of {{ $labels.job }}/{{ $labels.group }} does not answer its leader.
          description: >-
            Start it, or repair its network. If it is permanently lost, run `rafty remove` and add another server.

      - alert: RaftyServerBehind
        expr: rafty_caught_up == 0 and rafty_leaderless_seconds == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} does not keep up with its leader.
          description: >-
            If it is receiving a snapshot, wait. Otherwise compare its disk, processor and network with those of the
            other servers.

      - alert: RaftyLeaderChangesOften
        expr: max by (job, group) (increase(rafty_leader_changes_total[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.job }}/{{ $labels.group }} had more than 5 leaders in 15 minutes.
          description: >-
            Look for slow disks, long garbage collections and lost packets. If the delays are normal for your machines,
            raise minElectionTimeout and maxElectionTimeout.

      # Commands that the state machine refuses are no fault of the cluster.
      - alert: RaftyRequestsFailing
        expr: >-
          sum by (job, group) (rate(rafty_request_seconds_count{outcome=~"rejected|unknown"}[5m]))
          / sum by (job, group) (rate(rafty_request_seconds_count[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Over 5% of the requests to {{ $labels.job }}/{{ $labels.group }} are rejected or time out.
          description: >-
            Read the reason in the errors that callers get. If it is OVERLOADED, send less, or see "Limits" in the
            manual.

      # The next snapshot is written before an old one is deleted. One alert for all groups of a server.
      - alert: RaftyDiskAlmostFull
        expr: >-
          min by (job, node) (min_over_time(rafty_disk_free_bytes[2m]) < 512 * 1024 * 1024
          or min_over_time(rafty_disk_free_bytes[2m]) < 2 * max_over_time(rafty_snapshot_size_bytes[2m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }} is running out of disk space.
          description: >-
            Enlarge the disk or delete other files, but none in the data folder. The server stops when its disk is full.

      # The groups of a server share its quota.
      - alert: RaftyStateAlmostFull
        expr: max by (job, node) (rafty_conditions{kind=~"quota-nearly-full|heap-low"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }} is running out of heap for its state.
          description: >-
            Delete data, or restart the servers one at a time with a larger heap.

      - alert: RaftyStateFull
        expr: max by (job, node) (rafty_conditions{kind="quota-full"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }} has reached the quota for its state.
          description: >-
            If it is a voter, commands that add data are rejected. Delete data, or restart the servers one at a time
            with a larger heap.

      - alert: RaftyDiskStalled
        expr: rafty_disk_stalled == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} is waiting for a disk that does not
            answer.
          description: >-
            Check the volume and the kernel log. If the disk is broken, see "Damaged files" in the manual.

      - alert: RaftySnapshotsFailing
        expr: rafty_snapshots_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} cannot store snapshots, so its log grows.
          description: >-
            Find SnapshotsFailing in its log, and fix the cause. The server tries again by itself.

      # Damage that is found at a start is counted before the first scrape, so the counter shows no increase.
      - alert: RaftyDiskDamaged
        expr: >-
          max by (job, group, node) (increase(rafty_damage_found_total[1h]) > 0
          or (rafty_damage_found_total > 0 and ignoring (kind) rafty_conditions{kind="repaired"} > 0)
          or rafty_conditions{kind="damaged"} > 0 or rafty_conditions{kind="journal-damaged"} > 0)
        labels: {severity: warning}
        annotations:
          summary: >-
            Server {{ $labels.node }} of {{ $labels.job }}/{{ $labels.group }} has found damage on its disk.
          description: >-
            Keep it running until `rafty status` no longer names it: it replaces the files. Then check the disk.

      # Every server that has the job reports the same last run. The label "name" is the name of the periodic job.
      - alert: RaftyJobFailing
        expr: >-
          max by (job, group, machine, name) ((rafty_job_failing == 1 unless rafty_job_paused == 1)
          or (rafty_cluster_job_failing == 1 unless rafty_cluster_job_paused == 1))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The last run or the schedule of the periodic job {{ $labels.name }} of {{ $labels.job }} has failed.
          description: >-
            Find the cause in the condition job-schedule-failing, or else in the log of the server that `rafty jobs`
            names. If the work is safe to repeat and cannot wait for the next run, use `rafty jobs run`. With the
            cluster manager, call the job's status and runNow instead.

      - alert: RaftyJobStuck
        expr: >-
          rafty_job_overdue == 1 or rafty_job_blocked_threads > 0
          or rafty_cluster_job_overdue == 1 or rafty_cluster_job_blocked_threads > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            A run of the periodic job {{ $labels.name }} on {{ $labels.instance }} does not end.
          description: >-
            Check whether the run makes progress. If it hangs, take a thread dump, and restart that server once the
            others are healthy. Give the job a time limit, and its blocking calls a timeout. Until then,
            `rafty jobs pause` prevents further runs. With the cluster manager, call the job's pause instead.

      # Without the label "node", the alert continues when the leader changes.
      - alert: RaftyTimerFailed
        expr: max by (job, group) (rafty_conditions{kind="timer-failed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The handler of a timer of {{ $labels.job }}/{{ $labels.group }} has failed.
          description: >-
            The timer is kept. Find the exception in the log of the leader, and deploy a fix or cancel the timer.

      # Covers the conditions that have no alert of their own, so it waits longer than the other alerts.
      - alert: RaftyNeedsAttention
        expr: min by (job, group) (rafty_attention) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.job }}/{{ $labels.group }} needs attention.
          description: >-
            Run `rafty status`, and follow its advice.

      # The server knows how long its certificate lives, so a short-lived one does not alert all the time.
      - alert: RaftyCertificateExpiring
        expr: max by (job, node) (rafty_conditions{kind="certificate-expiring"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A certificate of server {{ $labels.node }} of {{ $labels.job }} expires soon.
          description: >-
            `rafty status` says which, and when. See "Rotate keys and secrets" in the manual.

      - alert: RaftyCertificateExpired
        expr: max by (job, node) (rafty_conditions{kind="certificate-expired"}) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A certificate of server {{ $labels.node }} of {{ $labels.job }} has expired.
          description: >-
            Renew it, and restart no server before: only open connections are sure to work. `rafty status` names it.

      - alert: RaftyVersionsDiffer
        expr: count by (job) (count by (job, version) (rafty_build_info)) > 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: >-
            The servers of {{ $labels.job }} have run different versions for two hours.
          description: >-
            Finish the upgrade, or undo it. `rafty status` shows the version of each server.
