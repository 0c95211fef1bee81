# For `promtool test rules`. Each series has one value a minute.
rule_files: [../../main/prometheus/rafty-alerts.yml]
tests:
  - name: a lost majority is reported, but not a server that is cut off from one
    interval: 1m
    input_series:
      - series: 'rafty_quorum_margin{job="rafty", group="default", node="a"}'
        values: -1x30
      - series: 'rafty_quorum_margin{job="rafty", group="default", node="joining"}'
        values: NaN NaN NaN
      - series: 'rafty_quorum_margin{job="rafty", group="split", node="a"}'
        values: -1x30
      - series: 'rafty_quorum_margin{job="rafty", group="split", node="b"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftyMajorityLost, eval_time: 0m, exp_alerts: []}
      - alertname: RaftyMajorityLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty, group: default}
            exp_annotations:
              summary: "rafty/default has stopped: too few voters answer."
              description: >-
                Run `rafty status`, and start the servers that it names, with their data folders. Leave the others
                running. If the disks are permanently lost, see "Disaster recovery" in the manual.

  - name: a missing leader is reported, unless the majority is lost or the leader is only not scraped
    interval: 1m
    input_series:
      - series: 'rafty_role{job="rafty", group="default", node="a", role="leader"}'
        values: 0x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="default", node="a"}'
        values: 5+60x30
      - series: 'rafty_quorum_margin{job="rafty", group="default", node="a"}'
        values: NaN NaN
      - series: 'rafty_role{job="rafty", group="lost", node="a", role="leader"}'
        values: 0x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="lost", node="a"}'
        values: 5+60x30
      - series: 'rafty_quorum_margin{job="rafty", group="lost", node="a"}'
        values: -1x30
      - series: 'rafty_role{job="rafty", group="unscraped", node="a", role="leader"}'
        values: 0x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="unscraped", node="a"}'
        values: 0x30
      - series: 'rafty_quorum_margin{job="rafty", group="unscraped", node="a"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RaftyNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: RaftyNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty, group: default}
            exp_annotations:
              summary: "rafty/default has no leader."
              description: >-
                Run `rafty status`, and start or reconnect the servers that do not answer. If all answer, look for
                ConnectionFailing and DiskStalled in the logs.

  - name: silence of all servers is reported
    interval: 1m
    input_series:
      - series: 'rafty_running{job="other"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RaftyNoMetrics, eval_time: 0m, exp_alerts: []}
      - alertname: RaftyNoMetrics
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty}
            exp_annotations:
              summary: "No server of rafty delivers metrics."
              description: >-
                Start the servers. If they run, check the name and the targets of the job in Prometheus.

  - name: a failed state machine is reported
    interval: 1m
    input_series:
      - series: 'rafty_state_machine_failed{job="rafty", group="default", node="a"}'
        values: 1x30
      - series: 'rafty_state_machine_failed{job="rafty", group="default", node="b"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftyStateMachineFailed, eval_time: 0m, exp_alerts: []}
      - alertname: RaftyStateMachineFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty, group: default, node: a}
            exp_annotations:
              summary: "Server a of rafty/default has failed at a command and applies no more."
              description: >-
                Find StateMachineFailed in its log, fix the cause, and restart it. If all servers have failed, see "A
                command that fails everywhere" in the manual.

  - name: a state that differs is reported at once
    interval: 1m
    input_series:
      - series: 'rafty_state_diverged{job="rafty", group="default", node="a"}'
        values: 0 1x30
      - series: 'rafty_state_diverged{job="rafty", group="default", node="b"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftyReplicasDiffer, eval_time: 0m, exp_alerts: []}
      - alertname: RaftyReplicasDiffer
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty, group: default, node: a}
            exp_annotations:
              summary: "The state of server a of rafty/default differs from that of others."
              description: >-
                It serves nothing, or may answer wrongly. Run rafty status, and see "Replicas differ" in the manual.

  - name: a used-up margin is reported, but not for a short restart or a single server
    interval: 1m
    input_series:
      - series: 'rafty_quorum_margin{job="rafty", group="default", node="a"}'
        values: 0x30
      - series: 'rafty_members{job="rafty", group="default", node="a"}'
        values: 3x30
      - series: 'rafty_quorum_margin{job="rafty", group="restart", node="a"}'
        values: 0 0 0 1x27
      - series: 'rafty_members{job="rafty", group="restart", node="a"}'
        values: 3x30
      - series: 'rafty_quorum_margin{job="rafty", group="single", node="a"}'
        values: 0x30
      - series: 'rafty_members{job="rafty", group="single", node="a"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RaftyNoMargin, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyNoMargin
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default}
            exp_annotations:
              summary: "rafty/default works, but the next loss stops it."
              description: >-
                Do not stop or upgrade any server now. Run `rafty status`, and start or replace the missing voter. If
                there are only two voters, add a third.

  - name: a server that cannot be scraped is reported
    interval: 1m
    input_series:
      - series: 'up{job="rafty", instance="a:8081"}'
        values: 0x30
      - series: 'up{job="rafty", instance="b:8081"}'
        values: 1x30
      - series: 'up{job="other", instance="c:80"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftyServerNotScraped, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyServerNotScraped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, instance: 'a:8081'}
            exp_annotations:
              summary: "Prometheus cannot scrape a:8081."
              description: >-
                Start the server. If it runs, see the error on the Targets page of Prometheus.

  - name: a stopped node is reported
    interval: 1m
    input_series:
      - series: 'rafty_running{job="rafty", group="default", node="a"}'
        values: 0x30
      - series: 'rafty_running{job="rafty", group="default", node="b"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RaftyNodeStopped, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyNodeStopped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default, node: a}
            exp_annotations:
              summary: "Server a of rafty/default does not run, although its process does."
              description: >-
                Find Failed in its log, fix the cause, and restart the process.

  - name: a lost member is reported, even if the leader changes meanwhile
    interval: 1m
    input_series:
      - series: 'rafty_peer_alive{job="rafty", group="default", node="a", peer="c"}'
        values: 0 0 0 stale
      - series: 'rafty_peer_alive{job="rafty", group="default", node="b", peer="c"}'
        values: _ _ _ 0x27
      - series: 'rafty_peer_alive{job="rafty", group="default", node="b", peer="a"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RaftyMemberLost, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyMemberLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default, peer: c}
            exp_annotations:
              summary: "Server c of rafty/default does not answer its leader."
              description: >-
                Start it, or repair its network. If it is permanently lost, run `rafty remove` and add another server.

  - name: a slow server is reported, but not one without a leader
    interval: 1m
    input_series:
      - series: 'rafty_caught_up{job="rafty", group="default", node="a"}'
        values: 0x30
      - series: 'rafty_caught_up{job="rafty", group="default", node="b"}'
        values: 1x30
      - series: 'rafty_caught_up{job="rafty", group="default", node="c"}'
        values: 0x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="default", node="a"}'
        values: 0x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="default", node="b"}'
        values: 0x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="default", node="c"}'
        values: 5+60x30
    alert_rule_test:
      - {alertname: RaftyServerBehind, eval_time: 14m, exp_alerts: []}
      - alertname: RaftyServerBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default, node: a}
            exp_annotations:
              summary: "Server a of rafty/default does not keep up with its leader."
              description: >-
                If it is receiving a snapshot, wait. Otherwise compare its disk, processor and network with those of the
                other servers.

  - name: constant elections are reported, but not those of a rolling restart
    interval: 1m
    input_series:
      - series: 'rafty_leader_changes_total{job="rafty", group="default", node="a"}'
        values: 0+6x30
      - series: 'rafty_leader_changes_total{job="rafty", group="restart", node="a"}'
        values: 0 3x29
    alert_rule_test:
      - {alertname: RaftyLeaderChangesOften, eval_time: 5m, exp_alerts: []}
      - alertname: RaftyLeaderChangesOften
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default}
            exp_annotations:
              summary: "rafty/default had more than 5 leaders in 15 minutes."
              description: >-
                Look for slow disks, long garbage collections and lost packets. If the delays are normal for your
                machines, raise minElectionTimeout and maxElectionTimeout.

  - name: rejections and unknown outcomes add up, but refused commands do not count
    interval: 1m
    input_series:
      - series: 'rafty_request_seconds_count{job="rafty", group="default", node="a", outcome="ok"}'
        values: 0+94x30
      - series: 'rafty_request_seconds_count{job="rafty", group="default", node="a", outcome="rejected"}'
        values: 0+3x30
      - series: 'rafty_request_seconds_count{job="rafty", group="default", node="a", outcome="unknown"}'
        values: 0+3x30
      - series: 'rafty_request_seconds_count{job="rafty", group="picky", node="a", outcome="failed"}'
        values: 0+96x30
      - series: 'rafty_request_seconds_count{job="rafty", group="picky", node="a", outcome="rejected"}'
        values: 0+4x30
    alert_rule_test:
      - {alertname: RaftyRequestsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: RaftyRequestsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default}
            exp_annotations:
              summary: "Over 5% of the requests to rafty/default are rejected or time out."
              description: >-
                Read the reason in the errors that callers get. If it is OVERLOADED, send less, or see "Limits" in the
                manual.

  - name: the same free space is too little for a large state, and enough for a small one
    interval: 1m
    input_series:
      - series: 'rafty_disk_free_bytes{job="rafty", group="default", node="a"}'
        values: 2000000000x30
      - series: 'rafty_disk_free_bytes{job="rafty", group="default", node="b"}'
        values: 2000000000x30
      - series: 'rafty_snapshot_size_bytes{job="rafty", group="default", node="a"}'
        values: 1500000000x30
      - series: 'rafty_snapshot_size_bytes{job="rafty", group="default", node="b"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftyDiskAlmostFull, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyDiskAlmostFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, node: a}
            exp_annotations:
              summary: "Server a of rafty is running out of disk space."
              description: >-
                Enlarge the disk or delete other files, but none in the data folder. The server stops when its disk is
                full.

  - name: a state that is nearly full warns, and a full state is critical
    interval: 1m
    input_series:
      - series: 'rafty_conditions{job="rafty", group="default", node="a", kind="quota-nearly-full"}'
        values: 1x9 0x9
      - series: 'rafty_conditions{job="rafty", group="default", node="a", kind="quota-full"}'
        values: 0x9 1x9
    alert_rule_test:
      - {alertname: RaftyStateFull, eval_time: 9m, exp_alerts: []}
      - alertname: RaftyStateAlmostFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, node: a}
            exp_annotations:
              summary: "Server a of rafty is running out of heap for its state."
              description: "Delete data, or restart the servers one at a time with a larger heap."
      - alertname: RaftyStateFull
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty, node: a}
            exp_annotations:
              summary: "Server a of rafty has reached the quota for its state."
              description: "If it is a voter, commands that add data are rejected. Delete data, or restart the servers one at a time with a larger heap."

  - name: a stalled disk is reported
    interval: 1m
    input_series:
      - series: 'rafty_disk_stalled{job="rafty", group="default", node="a"}'
        values: 1x30
      - series: 'rafty_disk_stalled{job="rafty", group="default", node="b"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftyDiskStalled, eval_time: 0m, exp_alerts: []}
      - alertname: RaftyDiskStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default, node: a}
            exp_annotations:
              summary: "Server a of rafty/default is waiting for a disk that does not answer."
              description: >-
                Check the volume and the kernel log. If the disk is broken, see "Damaged files" in the manual.

  - name: failing snapshots are reported
    interval: 1m
    input_series:
      - series: 'rafty_snapshots_failing{job="rafty", group="default", node="a"}'
        values: 1x30
      - series: 'rafty_snapshots_failing{job="rafty", group="default", node="b"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RaftySnapshotsFailing, eval_time: 4m, exp_alerts: []}
      - alertname: RaftySnapshotsFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default, node: a}
            exp_annotations:
              summary: "Server a of rafty/default cannot store snapshots, so its log grows."
              description: >-
                Find SnapshotsFailing in its log, and fix the cause. The server tries again by itself.

  - name: damage alerts for an hour, even if it was repaired between two scrapes
    interval: 1m
    input_series:
      - series: 'rafty_damage_found_total{job="rafty", group="one", node="a"}'
        values: 0x4 1x70
    alert_rule_test:
      - {alertname: RaftyDiskDamaged, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyDiskDamaged
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: one, node: a}
            exp_annotations:
              summary: "Server a of rafty/one has found damage on its disk."
              description: >-
                Keep it running until `rafty status` no longer names it: it replaces the files. Then check the disk.
      - {alertname: RaftyDiskDamaged, eval_time: 70m, exp_alerts: []}

  - name: damage that was found before the first scrape alerts, but a repair for another cause does not
    interval: 1m
    input_series:
      - series: 'rafty_damage_found_total{job="rafty", group="one", node="a"}'
        values: 1x70
      - series: 'rafty_conditions{job="rafty", group="one", node="a", kind="repaired"}'
        values: 1x59 0x10
      - series: 'rafty_damage_found_total{job="rafty", group="one", node="b"}'
        values: 0x70
      - series: 'rafty_conditions{job="rafty", group="one", node="b", kind="repaired"}'
        values: 1x59 0x10
      - series: 'rafty_conditions{job="rafty", group="one", node="c", kind="journal-damaged"}'
        values: 1x59 0x10
    alert_rule_test:
      - alertname: RaftyDiskDamaged
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: one, node: a}
            exp_annotations:
              summary: "Server a of rafty/one has found damage on its disk."
              description: >-
                Keep it running until `rafty status` no longer names it: it replaces the files. Then check the disk.
          - exp_labels: {severity: warning, job: rafty, group: one, node: c}
            exp_annotations:
              summary: "Server c of rafty/one has found damage on its disk."
              description: >-
                Keep it running until `rafty status` no longer names it: it replaces the files. Then check the disk.
      - {alertname: RaftyDiskDamaged, eval_time: 70m, exp_alerts: []}

  - name: a failed job alerts once for its cluster, until it succeeds or is paused
    interval: 1m
    input_series:
      - series: 'rafty_job_failing{job="rafty", group="default", node="a", name="report"}'
        values: 1x20 0x10
      - series: 'rafty_job_failing{job="rafty", group="default", node="b", name="report"}'
        values: 1x20 0x10
      - series: 'rafty_cluster_job_failing{job="shop", name="report"}'
        values: 1x30
      - series: 'rafty_cluster_job_paused{job="shop", name="report"}'
        values: 0x20 1x10
    alert_rule_test:
      - {alertname: RaftyJobFailing, eval_time: 14m, exp_alerts: []}
      - alertname: RaftyJobFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default, name: report}
            exp_annotations:
              summary: "The last run or the schedule of the periodic job report of rafty has failed."
              description: &failing >-
                Find the cause in the condition job-schedule-failing, or else in the log of the server that `rafty jobs`
                names. If the work is safe to repeat and cannot wait for the next run, use `rafty jobs run`. With the
                cluster manager, call the job's status and runNow instead.
          - exp_labels: {severity: warning, job: shop, name: report}
            exp_annotations:
              summary: "The last run or the schedule of the periodic job report of shop has failed."
              description: *failing
      - {alertname: RaftyJobFailing, eval_time: 22m, exp_alerts: []}

  - name: an overdue run and an abandoned thread alert while they last
    interval: 1m
    input_series:
      - series: 'rafty_job_overdue{job="rafty", instance="a:8081", name="report"}'
        values: 1x20 0x10
      - series: 'rafty_cluster_job_blocked_threads{job="shop", instance="b:8081", name="report"}'
        values: 2x20 0x10
    alert_rule_test:
      - {alertname: RaftyJobStuck, eval_time: 14m, exp_alerts: []}
      - alertname: RaftyJobStuck
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, instance: "a:8081", name: report}
            exp_annotations:
              summary: "A run of the periodic job report on a:8081 does not end."
              description: &stuck >-
                Check whether the run makes progress. If it hangs, take a thread dump, and restart that server once the
                others are healthy. Give the job a time limit, and its blocking calls a timeout. Until then,
                `rafty jobs pause` prevents further runs. With the cluster manager, call the job's pause instead.
          - exp_labels: {severity: warning, job: shop, instance: "b:8081", name: report}
            exp_annotations:
              summary: "A run of the periodic job report on b:8081 does not end."
              description: *stuck
      - {alertname: RaftyJobStuck, eval_time: 22m, exp_alerts: []}

  - name: a failed timer alerts across a change of the leader
    interval: 1m
    input_series:
      - series: 'rafty_conditions{job="rafty", group="default", node="a", kind="timer-failed"}'
        values: 1x2 0x10
      - series: 'rafty_conditions{job="rafty", group="default", node="b", kind="timer-failed"}'
        values: 0x2 1x5 0x4
    alert_rule_test:
      - {alertname: RaftyTimerFailed, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyTimerFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: default}
            exp_annotations:
              summary: "The handler of a timer of rafty/default has failed."
              description: >-
                The timer is kept. Find the exception in the log of the leader, and deploy a fix or cancel the timer.
      - {alertname: RaftyTimerFailed, eval_time: 10m, exp_alerts: []}

  - name: a condition that needs attention alerts once for its cluster, if it lasts
    interval: 1m
    input_series:
      - series: 'rafty_attention{job="rafty", group="one", node="a"}'
        values: 0x4 1x40 0x10
      - series: 'rafty_attention{job="rafty", group="one", node="b"}'
        values: 0x4 1x40 0x10
    alert_rule_test:
      - {alertname: RaftyNeedsAttention, eval_time: 30m, exp_alerts: []}
      - alertname: RaftyNeedsAttention
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, group: one}
            exp_annotations:
              summary: "rafty/one needs attention."
              description: Run `rafty status`, and follow its advice.
      - {alertname: RaftyNeedsAttention, eval_time: 50m, exp_alerts: []}

  - name: a certificate alerts once for all groups of its server, before and after its expiry, until it is renewed
    interval: 1m
    input_series:
      - series: 'rafty_conditions{job="rafty", group="one", node="a", kind="certificate-expiring"}'
        values: 1x9 0x20
      - series: 'rafty_conditions{job="rafty", group="two", node="a", kind="certificate-expiring"}'
        values: 1x9 0x20
      - series: 'rafty_conditions{job="rafty", group="one", node="a", kind="certificate-expired"}'
        values: 0x9 1x9 0x10
    alert_rule_test:
      - {alertname: RaftyCertificateExpiring, eval_time: 4m, exp_alerts: []}
      - alertname: RaftyCertificateExpiring
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty, node: a}
            exp_annotations:
              summary: "A certificate of server a of rafty expires soon."
              description: >-
                `rafty status` says which, and when. See "Rotate keys and secrets" in the manual.
      - alertname: RaftyCertificateExpired
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: rafty, node: a}
            exp_annotations:
              summary: "A certificate of server a of rafty has expired."
              description: >-
                Renew it, and restart no server before: only open connections are sure to work. `rafty status` names it.
      - {alertname: RaftyCertificateExpiring, eval_time: 20m, exp_alerts: []}
      - {alertname: RaftyCertificateExpired, eval_time: 20m, exp_alerts: []}

  - name: an unfinished upgrade is reported
    interval: 1m
    input_series:
      - series: 'rafty_build_info{job="rafty", node="a", version="1.0"}'
        values: 1x130
      - series: 'rafty_build_info{job="rafty", node="b", version="1.1"}'
        values: 1x130
      - series: 'rafty_build_info{job="other", node="a", version="1.0"}'
        values: 1x130
      - series: 'rafty_build_info{job="other", node="b", version="1.0"}'
        values: 1x130
    alert_rule_test:
      - {alertname: RaftyVersionsDiffer, eval_time: 119m, exp_alerts: []}
      - alertname: RaftyVersionsDiffer
        eval_time: 120m
        exp_alerts:
          - exp_labels: {severity: warning, job: rafty}
            exp_annotations:
              summary: "The servers of rafty have run different versions for two hours."
              description: >-
                Finish the upgrade, or undo it. `rafty status` shows the version of each server.

  - name: a full disk is reported without snapshots, and although a measurement is missing
    interval: 1m
    input_series:
      - series: 'rafty_disk_free_bytes{job="rafty", group="default", node="a"}'
        values: 1000 1000 1000 NaN 1000 1000
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftyDiskAlmostFull", alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 1}]

  - name: a healthy cluster raises no alert
    interval: 1m
    input_series:
      - series: 'rafty_running{job="rafty", group="default", node="a"}'
        values: 1x30
      - series: 'rafty_quorum_margin{job="rafty", group="default", node="a"}'
        values: 1x30
      - series: 'rafty_members{job="rafty", group="default", node="a"}'
        values: 3x30
      - series: 'rafty_leaderless_seconds{job="rafty", group="default", node="a"}'
        values: 0x30
    promql_expr_test:
      - {expr: ALERTS, eval_time: 30m, exp_samples: []}
