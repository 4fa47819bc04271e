# Made from the table of conditions by `node scripts/condition-reference.mjs`.
# SelfmanPeerDown expects the scrape job to be named selfman.
groups:
  - name: selfman
    rules:
      - alert: SelfmanPeerDown
        expr: ((up{job="selfman"} == 0) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or ((up{job="selfman"} == 0) and on (job, subject, instance) ALERTS{alertname="SelfmanPeerDown", alertstate="firing"})
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Peer {{ $labels.instance }} does not answer.
      - alert: SelfmanPeerDead
        expr: (max by (job, subject, app) (selfman_condition{kind="peer"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="peer"}) and on (job, subject, instance) ALERTS{alertname="SelfmanPeerDead", alertstate="firing"})
        for: 20s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a peer answers very late or not at all, until it returns, is expelled or is hidden."
          description: selfman status has the cause. Start it, or check its machine and selfman network.
      - alert: SelfmanPeerQuarantined
        expr: (max by (job, subject, app) (selfman_condition{kind="quarantine"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="quarantine"}) and on (job, subject, instance) ALERTS{alertname="SelfmanPeerQuarantined", alertstate="firing"})
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a harmful peer is in quarantine."
          description: selfman status has the cause. See selfman why PEER and the logs of that machine. After a repair run selfman readmit PEER.
      - alert: SelfmanPeerNotServing
        expr: (max by (job, subject, app) (selfman_condition{kind="not-serving"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="not-serving"}) and on (job, subject, instance) ALERTS{alertname="SelfmanPeerNotServing", alertstate="firing"})
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: the peer that you ask cannot join its system, or is too busy to report its state."
          description: selfman status has the cause. Read the log of the peer.
      - alert: SelfmanStateUnknown
        expr: (max by (job, subject, app) (selfman_condition{kind="unknown"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="unknown"}) and on (job, subject, instance) ALERTS{alertname="SelfmanStateUnknown", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: a part of the state cannot be read. Its alerts stay as they are."
          description: selfman status has the cause. Bring missing peers back, or run selfman status at another peer.
      - alert: SelfmanMachineUnknown
        expr: (max by (job, subject, app) (selfman_condition{kind="unknown-machine"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="unknown-machine"}) and on (job, subject, instance) ALERTS{alertname="SelfmanMachineUnknown", alertstate="firing"})
        for: 120s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a running peer has not reported on its machine."
          description: selfman status has the cause. Run selfman status on that machine.
      - alert: SelfmanLinkDown
        expr: (max by (job, subject, app) (selfman_condition{kind="link"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="link"}) and on (job, subject, instance) ALERTS{alertname="SelfmanLinkDown", alertstate="firing"})
        for: 120s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a peer reaches another one only through a third."
          description: selfman status has the cause. See selfman network.
      - alert: SelfmanAlertsUndelivered
        expr: (max by (job, subject, app) (selfman_condition{kind="undelivered"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="undelivered"}) and on (job, subject, instance) ALERTS{alertname="SelfmanAlertsUndelivered", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a receiver of alerts, or the heartbeat URL, does not accept the calls of a peer."
          description: selfman status has the cause. Check the URL in the policy, and run selfman alerts test on that machine.
      - alert: SelfmanDiskFull
        expr: (max by (job, subject, app) (selfman_condition{kind="disk-full"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="disk-full"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDiskFull", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a disk has less than 256 MiB free, or a cell refuses writes for lack of space."
          description: "selfman status has the cause. Free some space on it: selfman disk shows what takes it. Writes continue by themselves."
      - alert: SelfmanDiskFilling
        expr: (max by (job, subject, app) (selfman_condition{kind="disk-filling"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="disk-filling"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDiskFilling", alertstate="firing"})
        for: 120s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a disk is more than 90 % full, or has less than 1.0 GiB free. Inodes count as space."
          description: selfman status has the cause. Free some space on it, or enlarge it. selfman disk shows what takes it, and whether inodes are short.
      - alert: SelfmanDiskWillFill
        expr: (max by (job, subject, app) (selfman_condition{kind="disk-trend"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="disk-trend"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDiskWillFill", alertstate="firing"})
        for: 1800s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a disk loses space on most days, and at that rate will be full within 14 days."
          description: selfman status has the cause. Free some space on it, or enlarge it. selfman disk shows what takes it.
      - alert: SelfmanDiskSlow
        expr: (max by (job, subject, app) (selfman_condition{kind="disk-slow"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="disk-slow"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDiskSlow", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a sync takes 100 ms, or 15 ms and 8 times the median of all peers."
          description: selfman status has the cause. Look for other programs that use the disk, or replace it.
      - alert: SelfmanDiskHanging
        expr: (max by (job, subject, app) (selfman_condition{kind="disk-hanging"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="disk-hanging"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDiskHanging", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a write has not returned for 10 s."
          description: selfman status has the cause. Read dmesg on that machine. Switch it off if the disk does not recover.
      - alert: SelfmanMachineOverloaded
        expr: (max by (job, subject, app) (selfman_condition{kind="overload"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="overload"}) and on (job, subject, instance) ALERTS{alertname="SelfmanMachineOverloaded", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a machine has more than 4 runnable threads for each core, or its peer waits for a core 50 % of the time."
          description: selfman status has the cause. Find the busy programs with top on that machine, or give it more cores.
      - alert: SelfmanRunnerHanging
        expr: (max by (job, subject, app) (selfman_condition{kind="runner"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="runner"}) and on (job, subject, instance) ALERTS{alertname="SelfmanRunnerHanging", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: the process that serves applications on a peer has been silent for 15 s."
          description: selfman status has the cause. Check the disks and the load of that machine, and restart the peer.
      - alert: SelfmanIngressClosed
        expr: (max by (job, subject, app) (selfman_condition{kind="ingress"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="ingress"}) and on (job, subject, instance) ALERTS{alertname="SelfmanIngressClosed", alertstate="firing"})
        for: 20s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a peer cannot open its port for applications."
          description: selfman status has the cause. Restart the peer when it can have the port.
      - alert: SelfmanUnitOutdated
        expr: (max by (job, subject, app) (selfman_condition{kind="unit"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="unit"}) and on (job, subject, instance) ALERTS{alertname="SelfmanUnitOutdated", alertstate="firing"})
        for: 1800s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the systemd unit of a peer has a low limit for threads, as those of earlier versions have."
          description: "selfman status has the cause. Run selfman service --install on that machine again, with the same options, and restart the unit. Remove a TasksMax of your own: systemctl cat shows it."
      - alert: SelfmanClockWrong
        expr: (max by (job, subject, app) (selfman_condition{kind="clock"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="clock"}) and on (job, subject, instance) ALERTS{alertname="SelfmanClockWrong", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the clock of a peer differs by more than 10 s from those of at least half of the peers."
          description: selfman status has the cause. Set the clock that is wrong, and check timedatectl on that machine.
      - alert: SelfmanStoreTimeAhead
        expr: (max by (job, subject, app) (selfman_condition{kind="store-time"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="store-time"}) and on (job, subject, instance) ALERTS{alertname="SelfmanStoreTimeAhead", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the time of the store is more than 60 s ahead, because most clocks were."
          description: selfman status has the cause. Check the clock. If it is right and the lead is long, restore a backup into a new system.
      - alert: SelfmanMajorityLost
        expr: (max by (job, subject, app) (selfman_condition{kind="majority"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="majority"}) and on (job, subject, instance) ALERTS{alertname="SelfmanMajorityLost", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "Selfman: a cell has no majority, so its keys can be neither read nor written."
          description: selfman status has the cause. Start the missing peers. selfman status says how to continue if they are lost for good.
      - alert: SelfmanNoLeader
        expr: (max by (job, subject, app) (selfman_condition{kind="leader"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="leader"}) and on (job, subject, instance) ALERTS{alertname="SelfmanNoLeader", alertstate="firing"})
        for: 20s
        labels:
          severity: critical
        annotations:
          summary: "Selfman: a cell has a majority, but no leader."
          description: selfman status has the cause. If it lasts, check the disks and the links of its members.
      - alert: SelfmanCellCopiesMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="cell-copies"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="cell-copies"}) and on (job, subject, instance) ALERTS{alertname="SelfmanCellCopiesMissing", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: a member of a cell is away or cannot vote, or the cell still waits for members."
          description: selfman status has the cause. Start the missing peers, or add a peer. Copies are made by themselves.
      - alert: SelfmanTooFewPeers
        expr: (max by (job, subject, app) (selfman_condition{kind="too-few-peers"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="too-few-peers"}) and on (job, subject, instance) ALERTS{alertname="SelfmanTooFewPeers", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: no peer can take the place of an expelled member of a cell."
          description: selfman status has the cause. Add a peer with selfman invite.
      - alert: SelfmanCellPlacement
        expr: (max by (job, subject, app) (selfman_condition{kind="cell-placement"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="cell-placement"}) and on (job, subject, instance) ALERTS{alertname="SelfmanCellPlacement", alertstate="firing"})
        for: 1800s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: members of a cell share a zone, a host or a process without need, or there are too few peers for its setting."
          description: selfman status has the cause. If it lasts, check the disk and the log of the newest peer.
      - alert: SelfmanCellTooLarge
        expr: (max by (job, subject, app) (selfman_condition{kind="cell-size"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="cell-size"}) and on (job, subject, instance) ALERTS{alertname="SelfmanCellTooLarge", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a cell has 50 % of the size at which it is split even between keys that scripts use together."
          description: selfman status has the cause. If it holds a job queue, work off or remove jobs. Otherwise raise guardrails.split-size.
      - alert: SelfmanCommandsFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="commands"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="commands"}) and on (job, subject, instance) ALERTS{alertname="SelfmanCommandsFailing", alertstate="firing"})
        for: 5s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: more than 5 % of the Redis commands at a peer keep timing out or getting BUSY."
          description: selfman status has the cause. Look for a slow or missing peer. Otherwise add cores or peers.
      - alert: SelfmanCommandsSlow
        expr: (max by (job, subject, app) (selfman_condition{kind="commands-slow"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="commands-slow"}) and on (job, subject, instance) ALERTS{alertname="SelfmanCommandsSlow", alertstate="firing"})
        for: 600s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: more than 1 % of the Redis commands at a peer keep taking 500 ms."
          description: selfman status has the cause. Compare the disks and the load of the peers in the console.
      - alert: SelfmanEventualWritesLost
        expr: (max by (job, subject, app) (selfman_condition{kind="lost-writes"}) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="lost-writes"}) and on (job, subject, instance) ALERTS{alertname="SelfmanEventualWritesLost", alertstate="firing"})
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a peer has lost acknowledged eventual writes in the last ten minutes."
          description: selfman status has the cause. The log of the peer has the reason.
      - alert: SelfmanCopiesDiffer
        expr: (max by (job, subject, app) (selfman_condition{kind="copies-differ"} or (ALERTS{alertname="SelfmanCopiesDiffer", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="copies-differ"} or (ALERTS{alertname="SelfmanCopiesDiffer", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanCopiesDiffer", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: scrubbing has found different copies in the last hour."
          description: "selfman status has the cause. The logs name the peer: check its disk and its memory. If no majority of the copies agrees, restore a backup."
      - alert: SelfmanDatabaseUnavailable
        expr: (max by (job, subject, app) (selfman_condition{kind="database"} or (ALERTS{alertname="SelfmanDatabaseUnavailable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="database"} or (ALERTS{alertname="SelfmanDatabaseUnavailable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDatabaseUnavailable", alertstate="firing"})
        for: 20s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a database or a kept folder accepts no clients."
          description: selfman status has the cause. See selfman apps data.
      - alert: SelfmanDatabaseReadOnly
        expr: (max by (job, subject, app) (selfman_condition{kind="read-only"} or (ALERTS{alertname="SelfmanDatabaseReadOnly", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="read-only"} or (ALERTS{alertname="SelfmanDatabaseReadOnly", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDatabaseReadOnly", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a database accepts only reads for lack of space."
          description: selfman status has the cause. Free some space on that disk.
      - alert: SelfmanDatabasePrimaryDamaged
        expr: (max by (job, subject, app) (selfman_condition{kind="database-damage"} or (ALERTS{alertname="SelfmanDatabasePrimaryDamaged", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="database-damage"} or (ALERTS{alertname="SelfmanDatabasePrimaryDamaged", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDatabasePrimaryDamaged", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: the primary of a database has lost pages that a standby has."
          description: selfman status has the cause. Unless loops.heal is act, run selfman apps promote {{ $labels.app }} PEER with the peer of that standby. Check the disk of the damaged primary.
      - alert: SelfmanDatabaseConnectionsUsed
        expr: (max by (job, subject, app) (selfman_condition{kind="connections"} or (ALERTS{alertname="SelfmanDatabaseConnectionsUsed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="connections"} or (ALERTS{alertname="SelfmanDatabaseConnectionsUsed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDatabaseConnectionsUsed", alertstate="firing"})
        for: 20s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: all connections of a database are in use."
          description: selfman status has the cause. Make the pools of its clients smaller. selfman apps restart {{ $labels.app }} closes their connections.
      - alert: SelfmanDatabaseAtRisk
        expr: (max by (job, subject, app) (selfman_condition{kind="database-risk"} or (ALERTS{alertname="SelfmanDatabaseAtRisk", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="database-risk"} or (ALERTS{alertname="SelfmanDatabaseAtRisk", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDatabaseAtRisk", alertstate="firing"})
        for: 20s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a role or a database commits without its standby, there is a tablespace, wal_level=logical is ignored, or an index cannot be rebuilt."
          description: selfman status has the cause. Remove the cause with SQL. For an index, then run selfman apps restart {{ $labels.app }}.
      - alert: SelfmanDataCopiesMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="data-copies"} or (ALERTS{alertname="SelfmanDataCopiesMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="data-copies"} or (ALERTS{alertname="SelfmanDataCopiesMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDataCopiesMissing", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a database or a folder has fewer copies than the peers can hold. A copy of a folder counts up to a lag of 30 s."
          description: selfman status has the cause. Stop no other peer meanwhile. selfman apps data shows each copy.
      - alert: SelfmanFilesDiscarded
        expr: (max by (job, subject, app) (selfman_condition{kind="discarded-files"} or (ALERTS{alertname="SelfmanFilesDiscarded", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="discarded-files"} or (ALERTS{alertname="SelfmanFilesDiscarded", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanFilesDiscarded", alertstate="firing"})
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: within the last hour, a peer had no room to preserve the files that the failover of a folder has replaced."
          description: selfman status has the cause. Free some space on that disk. selfman why {{ $labels.app }} names the writes that may be lost.
      - alert: SelfmanSingleCopy
        expr: (max by (job, subject, app) (selfman_condition{kind="single-copy"} or (ALERTS{alertname="SelfmanSingleCopy", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="single-copy"} or (ALERTS{alertname="SelfmanSingleCopy", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanSingleCopy", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: there are several machines, but only one can hold a database or a folder."
          description: selfman status has the cause. Give other peers enough disk space, and for a database the same version of PostgreSQL.
      - alert: SelfmanImageCopiesMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="image"} or (ALERTS{alertname="SelfmanImageCopiesMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="image"} or (ALERTS{alertname="SelfmanImageCopiesMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanImageCopiesMissing", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: there are several machines, but fewer than two have the image of a service."
          description: selfman status has the cause. Give other peers root, disk space and the programs for containers. Their logs name other causes.
      - alert: SelfmanUnsafeCopies
        expr: (max by (job, subject, app) (selfman_condition{kind="unsafe-copies"} or (ALERTS{alertname="SelfmanUnsafeCopies", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="unsafe-copies"} or (ALERTS{alertname="SelfmanUnsafeCopies", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanUnsafeCopies", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the copied folder of a process has a database such as MariaDB, whose files cannot be copied while it runs."
          description: "selfman status has the cause. Run that database from an image, or use store: postgres."
      - alert: SelfmanVolumeFull
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-full"} or (ALERTS{alertname="SelfmanVolumeFull", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-full"} or (ALERTS{alertname="SelfmanVolumeFull", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumeFull", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: the files of a volume cannot grow for lack of space or inodes, or because of its limit."
          description: selfman status has the cause. Delete files in the volume, free some space on that disk, or raise keep_limit. See selfman disk.
      - alert: SelfmanVolumeCopiesDiffer
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-damage"} or (ALERTS{alertname="SelfmanVolumeCopiesDiffer", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-damage"} or (ALERTS{alertname="SelfmanVolumeCopiesDiffer", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumeCopiesDiffer", alertstate="firing"})
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the copies of a volume differ, and no two agree."
          description: selfman status has the cause. Check the disks of its peers, and the data of the application. Restore a backup if that is damaged.
      - alert: SelfmanVolumeFilling
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-filling"} or (ALERTS{alertname="SelfmanVolumeFilling", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-filling"} or (ALERTS{alertname="SelfmanVolumeFilling", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumeFilling", alertstate="firing"})
        for: 120s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a volume uses more than 85 % of its inodes, or of its limit."
          description: selfman status has the cause. Delete files in the volume, or raise keep_limit.
      - alert: SelfmanVolumePreallocated
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-preallocated"} or (ALERTS{alertname="SelfmanVolumePreallocated", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-preallocated"} or (ALERTS{alertname="SelfmanVolumePreallocated", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumePreallocated", alertstate="firing"})
        for: 120s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the files of a volume have preallocated over 64.0 MiB, and more than its disk has left."
          description: selfman status has the cause. Let the application preallocate less, or give it a keep_limit.
      - alert: SelfmanVolumeCopySlow
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-slow-copy"} or (ALERTS{alertname="SelfmanVolumeCopySlow", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-slow-copy"} or (ALERTS{alertname="SelfmanVolumeCopySlow", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumeCopySlow", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a copy of a volume has fallen behind its writes."
          description: selfman status has the cause. It catches up when the writes slow down. Check the link and the disk of that peer.
      - alert: SelfmanVolumeCopyBad
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-bad-copy"} or (ALERTS{alertname="SelfmanVolumeCopyBad", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-bad-copy"} or (ALERTS{alertname="SelfmanVolumeCopyBad", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumeCopyBad", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a copy of a volume has failed its check, or its files were deleted."
          description: selfman status has the cause. It is made anew once another copy has mounted. Without another one, run selfman backups now.
      - alert: SelfmanVolumeDataDamaged
        expr: (max by (job, subject, app) (selfman_condition{kind="volume-loss"} or (ALERTS{alertname="SelfmanVolumeDataDamaged", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="volume-loss"} or (ALERTS{alertname="SelfmanVolumeDataDamaged", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanVolumeDataDamaged", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: within the last day, a volume had damage that no copy could undo."
          description: selfman status has the cause. Check its files, and restore a backup if needed. Deleting the named folder ends this condition.
      - alert: SelfmanServiceDown
        expr: (max by (job, subject, app) (selfman_condition{kind="service"} or (ALERTS{alertname="SelfmanServiceDown", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="service"} or (ALERTS{alertname="SelfmanServiceDown", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanServiceDown", alertstate="firing"})
        for: 20s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a service or a worker has no ready instance."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}.
      - alert: SelfmanNoSpareCapacity
        expr: (max by (job, subject, app) (selfman_condition{kind="capacity"} or (ALERTS{alertname="SelfmanNoSpareCapacity", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="capacity"} or (ALERTS{alertname="SelfmanNoSpareCapacity", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanNoSpareCapacity", alertstate="firing"})
        for: 900s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: after the loss of one machine, the others would lack the memory or the disk space for an instance."
          description: selfman status has the cause. Add memory, disk space or a machine, or let idle applications sleep. Those with a higher priority run first.
      - alert: SelfmanServiceCrashing
        expr: (max by (job, subject, app) (selfman_condition{kind="crashing"} or (ALERTS{alertname="SelfmanServiceCrashing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="crashing"} or (ALERTS{alertname="SelfmanServiceCrashing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanServiceCrashing", alertstate="firing"})
        for: 180s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: an instance has restarted 3 times, the last time within 120 s of its start, and has not run longer since."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}.
      - alert: SelfmanInstancesMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="instances"} or (ALERTS{alertname="SelfmanInstancesMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="instances"} or (ALERTS{alertname="SelfmanInstancesMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanInstancesMissing", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a service has some ready instances, but too few."
          description: selfman status has the cause. If it lasts, see selfman apps {{ $labels.app }} --long.
      - alert: SelfmanApplicationFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="requests"} or (ALERTS{alertname="SelfmanApplicationFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="requests"} or (ALERTS{alertname="SelfmanApplicationFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanApplicationFailing", alertstate="firing"})
        for: 5s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: at some peer, more than 5 % of the requests keep failing, or 20 % get no response."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}.
      - alert: SelfmanReleaseFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="regression"} or (ALERTS{alertname="SelfmanReleaseFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="regression"} or (ALERTS{alertname="SelfmanReleaseFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanReleaseFailing", alertstate="firing"})
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a new release crashes, or fails on a path that the one before has served, and is not rolled back."
          description: selfman status has the cause. Deploy a fix, or run selfman rollback {{ $labels.app }}. If the data was migrated, also run selfman backups restore --at with a time before the release, which loses later writes.
      - alert: SelfmanReleaseUndone
        expr: (max by (job, subject, app) (selfman_condition{kind="undone"} or (ALERTS{alertname="SelfmanReleaseUndone", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="undone"} or (ALERTS{alertname="SelfmanReleaseUndone", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanReleaseUndone", alertstate="firing"})
        for: 5s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the system has taken the last release back after it was live."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}, and deploy a fix.
      - alert: SelfmanRequestsStalled
        expr: (max by (job, subject, app) (selfman_condition{kind="stalled"} or (ALERTS{alertname="SelfmanRequestsStalled", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="stalled"} or (ALERTS{alertname="SelfmanRequestsStalled", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRequestsStalled", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: 3 requests at one peer wait for more than a minute, and longer than any that the service has answered."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}.
      - alert: SelfmanServiceSaturated
        expr: (max by (job, subject, app) (selfman_condition{kind="saturated"} or (ALERTS{alertname="SelfmanServiceSaturated", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="saturated"} or (ALERTS{alertname="SelfmanServiceSaturated", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanServiceSaturated", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: an instance is saturated, and requests above the fair share of their client are refused."
          description: selfman status has the cause. selfman why {{ $labels.app }} names the clients. If their requests are wanted, add instances.
      - alert: SelfmanCheckRefused
        expr: (max by (job, subject, app) (selfman_condition{kind="check"} or (ALERTS{alertname="SelfmanCheckRefused", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="check"} or (ALERTS{alertname="SelfmanCheckRefused", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanCheckRefused", alertstate="firing"})
        for: 20s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a running instance answers its explicit check with a 4xx that would fail a new release, or fails its implied check while no other instance passes. It keeps its requests. Or a domain leads to a port at which it does not listen."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}, or correct the path of its check.
      - alert: SelfmanPortBlocked
        expr: (max by (job, subject, app) (selfman_condition{kind="port"} or (ALERTS{alertname="SelfmanPortBlocked", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="port"} or (ALERTS{alertname="SelfmanPortBlocked", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanPortBlocked", alertstate="firing"})
        for: 20s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a machine cannot open a public port of a service."
          description: selfman status has the cause. Stop the program that has this port, or publish another one. Ports below 1024 need root.
      - alert: SelfmanDomainConflict
        expr: (max by (job, subject, app) (selfman_condition{kind="domain"} or (ALERTS{alertname="SelfmanDomainConflict", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="domain"} or (ALERTS{alertname="SelfmanDomainConflict", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDomainConflict", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: an application names a domain or a path that another one owns."
          description: selfman status has the cause. Deploy it without that domain, or run selfman domains transfer.
      - alert: SelfmanReleaseFailed
        expr: (max by (job, subject, app) (selfman_condition{kind="rollback"} or (ALERTS{alertname="SelfmanReleaseFailed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="rollback"} or (ALERTS{alertname="SelfmanReleaseFailed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanReleaseFailed", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a release was rolled back, or the first one does not start, until you deploy, roll back, stop or remove the application. An update that is undone with its data does not count."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}, and deploy again.
      - alert: SelfmanRolloutStuck
        expr: (max by (job, subject, app) (selfman_condition{kind="rollout"} or (ALERTS{alertname="SelfmanRolloutStuck", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="rollout"} or (ALERTS{alertname="SelfmanRolloutStuck", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRolloutStuck", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a rollout has not ended after 30 minutes."
          description: selfman status has the cause. See selfman apps {{ $labels.app }} --long and selfman logs {{ $labels.app }}.
      - alert: SelfmanJobFailed
        expr: (max by (job, subject, app) (selfman_condition{kind="job"} or (ALERTS{alertname="SelfmanJobFailed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="job"} or (ALERTS{alertname="SelfmanJobFailed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanJobFailed", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the last run of a job has failed or was lost with its peer, or it has not ended although the next one was due; or a one-off container has failed."
          description: selfman status has the cause. See selfman logs {{ $labels.app }}.
      - alert: SelfmanComponentFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="component"} or (ALERTS{alertname="SelfmanComponentFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="component"} or (ALERTS{alertname="SelfmanComponentFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanComponentFailing", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a loop or a named component of an application throws, does not start or cannot save its state; or a callable component does not load, or its timer or message keeps failing."
          description: selfman status has the cause. selfman why {{ $labels.app }} has the error.
      - alert: SelfmanConfinementMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="confinement"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="confinement"}) and on (job, subject, instance) ALERTS{alertname="SelfmanConfinementMissing", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a root peer runs the processes of applications as root, or in a system with TLS cannot close their ports; or a peer with a public ingress and no passwords cannot keep them from its administration."
          description: selfman status has the cause. It needs root, apt install bubblewrap nftables, Linux 5.13 or later, and its folder on ext4, XFS or Btrfs. Restart the peer if the warning stays.
      - alert: SelfmanInstancePortOpen
        expr: (max by (job, subject, app) (selfman_condition{kind="open-port"} or (ALERTS{alertname="SelfmanInstancePortOpen", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="open-port"} or (ALERTS{alertname="SelfmanInstancePortOpen", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanInstancePortOpen", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: an instance listens beyond loopback on a peer that cannot close its ports."
          description: selfman status has the cause. Let the program listen on the address in HOST, or run the peer as root, with nftables installed.
      - alert: SelfmanDomainWithoutHttps
        expr: (max by (job, subject, app) (selfman_condition{kind="plain-http"} or (ALERTS{alertname="SelfmanDomainWithoutHttps", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="plain-http"} or (ALERTS{alertname="SelfmanDomainWithoutHttps", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDomainWithoutHttps", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a public ingress serves a public domain without a certificate, and the system orders none."
          description: selfman status has the cause. Run selfman certificate request. If a proxy of yours ends TLS, run selfman certificate off.
      - alert: SelfmanInheritedName
        expr: (max by (job, subject, app) (selfman_condition{kind="inherited-name"} or (ALERTS{alertname="SelfmanInheritedName", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="inherited-name"} or (ALERTS{alertname="SelfmanInheritedName", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanInheritedName", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: an application answers a name that no file or option gives it. Its next deployment ends that."
          description: selfman status has the cause. Keep a name with selfman domains add DOMAIN {{ $labels.app }}, or drop it with selfman domains remove DOMAIN {{ $labels.app }}.
      - alert: SelfmanBackupFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="backup"} or (ALERTS{alertname="SelfmanBackupFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="backup"} or (ALERTS{alertname="SelfmanBackupFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanBackupFailing", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: the last regular backup of the store has failed, or none has completed for twice the interval."
          description: selfman status has the cause. Check the backup folder. A failed backup is tried again within 15 minutes.
      - alert: SelfmanDatabaseBackupFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="database-backup"} or (ALERTS{alertname="SelfmanDatabaseBackupFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="database-backup"} or (ALERTS{alertname="SelfmanDatabaseBackupFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDatabaseBackupFailing", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the backups of a database fail, or are overdue."
          description: selfman status has the cause. Check the backup folder, and see selfman logs {{ $labels.app }}.
      - alert: SelfmanLocalBackupMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="local-backup"} or (ALERTS{alertname="SelfmanLocalBackupMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="local-backup"} or (ALERTS{alertname="SelfmanLocalBackupMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanLocalBackupMissing", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a database without other backups has no room for its local backup, so that its releases are refused."
          description: selfman status has the cause. Free some space on a server with a copy, or name a backup.repository in the policy.
      - alert: SelfmanRestorePointLost
        expr: (max by (job, subject, app) (selfman_condition{kind="restore-point-lost"} or (ALERTS{alertname="SelfmanRestorePointLost", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="restore-point-lost"} or (ALERTS{alertname="SelfmanRestorePointLost", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRestorePointLost", alertstate="firing"})
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a restore point with discarded writes, or that of a failed release, has lost a part."
          description: selfman status has the cause. Free some space on the disks. selfman points names the point, and deleting it ends this condition.
      - alert: SelfmanRepositoryFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="repository"} or (ALERTS{alertname="SelfmanRepositoryFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="repository"} or (ALERTS{alertname="SelfmanRepositoryFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRepositoryFailing", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: the repository cannot be opened, has vanished or does not answer, or old backups cannot be removed."
          description: selfman status has the cause. Check backup.repository in the policy, and the bucket.
      - alert: SelfmanRepositoryBacklog
        expr: (max by (job, subject, app) (selfman_condition{kind="repository-backlog"} or (ALERTS{alertname="SelfmanRepositoryBacklog", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="repository-backlog"} or (ALERTS{alertname="SelfmanRepositoryBacklog", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRepositoryBacklog", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: expired snapshots have been waiting for their removal for more than an hour."
          description: "selfman status has the cause. Check the speed of the bucket, and whether another program holds a lock: restic list locks."
      - alert: SelfmanRepositoryShared
        expr: (max by (job, subject, app) (selfman_condition{kind="repository-shared"} or (ALERTS{alertname="SelfmanRepositoryShared", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="repository-shared"} or (ALERTS{alertname="SelfmanRepositoryShared", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRepositoryShared", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: another system writes to the repository, such as the old machines after a takeover."
          description: selfman status has the cause. Switch off the system that your clients do not use. selfman backups now checks again.
      - alert: SelfmanBackupsNotProtected
        expr: (max by (job, subject, app) (selfman_condition{kind="backup-protection"} or (ALERTS{alertname="SelfmanBackupsNotProtected", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="backup-protection"} or (ALERTS{alertname="SelfmanBackupsNotProtected", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanBackupsNotProtected", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: the policy has backup.protect, and the bucket does not lock the backups."
          description: selfman status has the cause. Check that the bucket has Object Lock, and that the key may set and read the retention of objects.
      - alert: SelfmanRepositoryBackupFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="repository-backup"} or (ALERTS{alertname="SelfmanRepositoryBackupFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="repository-backup"} or (ALERTS{alertname="SelfmanRepositoryBackupFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRepositoryBackupFailing", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the backups of a part fail or are overdue, or the log of a database or of the store is more than 5 minutes behind."
          description: selfman status has the cause. Remove the cause, and run selfman backups now.
      - alert: SelfmanBackupNotRestorable
        expr: (max by (job, subject, app) (selfman_condition{kind="backup-check"} or (ALERTS{alertname="SelfmanBackupNotRestorable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="backup-check"} or (ALERTS{alertname="SelfmanBackupNotRestorable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanBackupNotRestorable", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the test restore of a backup has failed, or is overdue."
          description: selfman status has the cause. Run selfman backups now. If the repository is damaged, name a new path in the policy.
      - alert: SelfmanStorePartlyRestored
        expr: (max by (job, subject, app) (selfman_condition{kind="partial-store"} or (ALERTS{alertname="SelfmanStorePartlyRestored", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="partial-store"} or (ALERTS{alertname="SelfmanStorePartlyRestored", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanStorePartlyRestored", alertstate="firing"})
        for: 600s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the restore of a store to a time runs, or was abandoned in the last week."
          description: selfman status has the cause. If selfman operations shows none, repeat selfman restore --store NAME with its time.
      - alert: SelfmanFirstBackupMissing
        expr: (max by (job, subject, app) (selfman_condition{kind="first-backup"} or (ALERTS{alertname="SelfmanFirstBackupMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="first-backup"} or (ALERTS{alertname="SelfmanFirstBackupMissing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanFirstBackupMissing", alertstate="firing"})
        for: 2700s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: a part has no verified backup in the repository yet."
          description: selfman status has the cause. Wait for it. selfman backups shows the state.
      - alert: SelfmanRecoveryFileNotSaved
        expr: (max by (job, subject, app) (selfman_condition{kind="recovery-file"} or (ALERTS{alertname="SelfmanRecoveryFileNotSaved", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="recovery-file"} or (ALERTS{alertname="SelfmanRecoveryFileNotSaved", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRecoveryFileNotSaved", alertstate="firing"})
        for: 1800s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: the recovery file was never saved, or has another address."
          description: selfman status has the cause. Run selfman backups key > recovery.json, and keep that file away from these machines.
      - alert: SelfmanCertificateNotRenewed
        expr: (max by (job, subject, app) (selfman_condition{kind="certificate"} or (ALERTS{alertname="SelfmanCertificateNotRenewed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="certificate"} or (ALERTS{alertname="SelfmanCertificateNotRenewed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanCertificateNotRenewed", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the certificate of a domain cannot be ordered or renewed, or one that you gave expires within 14 days."
          description: selfman status has the cause. Check that the domain leads to port 80 of the peers, or give a new one with selfman certificate set.
      - alert: SelfmanCertificateExpired
        expr: (max by (job, subject, app) (selfman_condition{kind="certificate-expired"} or (ALERTS{alertname="SelfmanCertificateExpired", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="certificate-expired"} or (ALERTS{alertname="SelfmanCertificateExpired", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanCertificateExpired", alertstate="firing"})
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: the certificate of a domain has expired."
          description: selfman status has the cause. See selfman certificate list.
      - alert: SelfmanAuthorityExpiring
        expr: (max by (job, subject, app) (selfman_condition{kind="authority"} or (ALERTS{alertname="SelfmanAuthorityExpiring", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="authority"} or (ALERTS{alertname="SelfmanAuthorityExpiring", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanAuthorityExpiring", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: the certificate of the system itself is 19 years old."
          description: selfman status has the cause. Replace it before then with selfman ca rotate.
      - alert: SelfmanGitUnreadable
        expr: (max by (job, subject, app) (selfman_condition{kind="git"} or (ALERTS{alertname="SelfmanGitUnreadable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="git"} or (ALERTS{alertname="SelfmanGitUnreadable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanGitUnreadable", alertstate="firing"})
        for: 1800s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the last request to the repository of a followed branch, or to its API, has failed."
          description: selfman status has the cause. Check the host. If the token or the branch has changed, run selfman git follow again.
      - alert: SelfmanPushFailed
        expr: (max by (job, subject, app) (selfman_condition{kind="push"} or (ALERTS{alertname="SelfmanPushFailed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="push"} or (ALERTS{alertname="SelfmanPushFailed", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanPushFailed", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the deployment of the newest commit of a followed branch has failed."
          description: selfman status has the cause. selfman git log {{ $labels.app }} shows why. Push a fix, or run selfman git deploy {{ $labels.app }}.
      - alert: SelfmanTokenExpiring
        expr: (max by (job, subject, app) (selfman_condition{kind="token"} or (ALERTS{alertname="SelfmanTokenExpiring", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="token"} or (ALERTS{alertname="SelfmanTokenExpiring", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanTokenExpiring", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a token that was made for more than 28 days expires within 14 days, or has expired in the last 14."
          description: selfman status has the cause. Give CI a new one from selfman token create, and run selfman token revoke NAME.
      - alert: SelfmanDnsFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="dns"} or (ALERTS{alertname="SelfmanDnsFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="dns"} or (ALERTS{alertname="SelfmanDnsFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDnsFailing", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: the records of dns.names cannot be read or changed."
          description: selfman status has the cause. Check dns.names and dns.provider in the policy, and what the key may do.
      - alert: SelfmanDnsAddressUnknown
        expr: (max by (job, subject, app) (selfman_condition{kind="dns-address"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="dns-address"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDnsAddressUnknown", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: other peers reach a peer at a host name or a private address, so its public one is unknown."
          description: selfman status has the cause. Add PEER=ADDRESS to dns.addresses in the policy, or start the peer with --public-address.
      - alert: SelfmanDnsRecordsUnknown
        expr: (max by (job, subject, app) (selfman_condition{kind="dns-records"} or (ALERTS{alertname="SelfmanDnsRecordsUnknown", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="dns-records"} or (ALERTS{alertname="SelfmanDnsRecordsUnknown", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanDnsRecordsUnknown", alertstate="firing"})
        for: 900s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: a name has A or AAAA records, and none of that type has a known address of a peer."
          description: selfman status has the cause. Add the addresses of your servers to dns.addresses in the policy, or delete those records.
      - alert: SelfmanProxiesUntrusted
        expr: (max by (job, subject, app) (selfman_condition{kind="dns-proxied"} or (ALERTS{alertname="SelfmanProxiesUntrusted", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="dns-proxied"} or (ALERTS{alertname="SelfmanProxiesUntrusted", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanProxiesUntrusted", alertstate="firing"})
        for: 900s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: a name is proxied at Cloudflare, and neither the policy nor the option of a peer trusts any proxy."
          description: "selfman status has the cause. Add proxies: cloudflare to the policy."
      - alert: SelfmanStreamFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="stream"} or (ALERTS{alertname="SelfmanStreamFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="stream"} or (ALERTS{alertname="SelfmanStreamFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanStreamFailing", alertstate="firing"})
        for: 20s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a video stream fails, or refuses new viewers."
          description: selfman status has the cause. See selfman tv list.
      - alert: SelfmanStreamNotStarting
        expr: (max by (job, subject, app) (selfman_condition{kind="stream-starting"} or (ALERTS{alertname="SelfmanStreamNotStarting", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="stream-starting"} or (ALERTS{alertname="SelfmanStreamNotStarting", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanStreamNotStarting", alertstate="firing"})
        for: 40s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a video stream has no picture yet. One that waits for its encoder does not count."
          description: selfman status has the cause. If it lasts, check its source.
      - alert: SelfmanStreamRecordingStopped
        expr: (max by (job, subject, app) (selfman_condition{kind="stream-recording"} or (ALERTS{alertname="SelfmanStreamRecordingStopped", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="stream-recording"} or (ALERTS{alertname="SelfmanStreamRecordingStopped", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanStreamRecordingStopped", alertstate="firing"})
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a peer has stopped recording a live stream, for example because its disk is full."
          description: selfman status has the cause. Check the disk of that peer. The live stream goes on, and the recorded part stays.
      - alert: SelfmanStreamRecordingIncomplete
        expr: (max by (job, subject, app) (selfman_condition{kind="stream-ending"} or (ALERTS{alertname="SelfmanStreamRecordingIncomplete", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="stream-ending"} or (ALERTS{alertname="SelfmanStreamRecordingIncomplete", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanStreamRecordingIncomplete", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a live stream has ended, and its recording is not complete yet."
          description: selfman status has the cause. If it lasts, start the peers that recorded it.
      - alert: SelfmanStreamCopyFailing
        expr: (max by (job, subject, app) (selfman_condition{kind="stream-copies"} or (ALERTS{alertname="SelfmanStreamCopyFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="stream-copies"} or (ALERTS{alertname="SelfmanStreamCopyFailing", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanStreamCopyFailing", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a peer cannot store its copy of a video file."
          description: selfman status has the cause. Check the disk of that peer.
      - alert: SelfmanOperationStuck
        expr: (max by (job, subject, app) (selfman_condition{kind="operation"} or (ALERTS{alertname="SelfmanOperationStuck", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="downtime"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="operation"} or (ALERTS{alertname="SelfmanOperationStuck", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanOperationStuck", alertstate="firing"})
        for: 20s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.subject }}: a step of an operation fails past its point of no return, and is repeated."
          description: selfman status has the cause. Remove the cause. selfman operations cancel NAME --abandon gives up, and leaves its data incomplete.
      - alert: SelfmanUpgradeReverting
        expr: (max by (job, subject, app) (selfman_condition{kind="upgrade-reverting"} or (ALERTS{alertname="SelfmanUpgradeReverting", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="upgrade-reverting"} or (ALERTS{alertname="SelfmanUpgradeReverting", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanUpgradeReverting", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "Selfman: an upgrade has failed, and some peers have not returned to the old version yet."
          description: selfman status has the cause. See selfman upgrade.
      - alert: SelfmanMaintenanceStopped
        expr: (max by (job, subject, app) (selfman_condition{kind="maintenance-stopped"} or (ALERTS{alertname="SelfmanMaintenanceStopped", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="maintenance-stopped"} or (ALERTS{alertname="SelfmanMaintenanceStopped", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanMaintenanceStopped", alertstate="firing"})
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a machine has failed in its maintenance, or a step takes longer than maintenance.timeout."
          description: selfman status has the cause. Remove that cause. After a failure, run selfman machine update. Replace a machine that never returns with selfman machine replace.
      - alert: SelfmanSelfTestFailed
        expr: (max by (job, subject, app) (selfman_condition{kind="self-test"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="self-test"}) and on (job, subject, instance) ALERTS{alertname="SelfmanSelfTestFailed", alertstate="firing"})
        for: 60s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: a machine has failed a part of its self-test, and so gets no such work."
          description: selfman status has the cause. selfman machine check PEER names the remedy, and tests again.
      - alert: SelfmanMachineUnpatched
        expr: (max by (job, subject, app) (selfman_condition{kind="unpatched"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="unpatched"}) and on (job, subject, instance) ALERTS{alertname="SelfmanMachineUnpatched", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: updates or a reboot have waited for two windows. While the loop only advises: security updates or a reboot, for a week."
          description: selfman status has the cause. Remove that obstacle, or run selfman machine update.
      - alert: SelfmanDistributionOld
        expr: (max by (job, subject, app) (selfman_condition{kind="old-system"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="old-system"}) and on (job, subject, instance) ALERTS{alertname="SelfmanDistributionOld", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the Debian or Ubuntu of a machine has less than 120 days of security updates left."
          description: selfman status has the cause. Move to a newer release with selfman machine replace PEER root@HOST.
      - alert: SelfmanNodeOld
        expr: (max by (job, subject, app) (selfman_condition{kind="old-node"}) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="old-node"}) and on (job, subject, instance) ALERTS{alertname="SelfmanNodeOld", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the Node of a peer has less than 120 days of security updates left."
          description: selfman status has the cause. Change to a newer major version with selfman machine update --node-checksums FILE, or by hand if you have installed Node yourself.
      - alert: SelfmanPostgresOld
        expr: (max by (job, subject, app) (selfman_condition{kind="old-postgres"} or (ALERTS{alertname="SelfmanPostgresOld", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="old-postgres"} or (ALERTS{alertname="SelfmanPostgresOld", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanPostgresOld", alertstate="firing"})
        for: 300s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the PostgreSQL of a database has less than 120 days of security updates left."
          description: selfman status has the cause. Name a newer version in its file, and run selfman deploy --upgrade-postgres.
      - alert: SelfmanUpdateOverdue
        expr: (max by (job, subject, app) (selfman_condition{kind="update-overdue"} or (ALERTS{alertname="SelfmanUpdateOverdue", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="update-overdue"} or (ALERTS{alertname="SelfmanUpdateOverdue", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanUpdateOverdue", alertstate="firing"})
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: updates.mode is act, and an update that was not rejected has been due for 15 days."
          description: selfman status has the cause. Remove the obstacle, or run selfman updates apply {{ $labels.app }}.
      - alert: SelfmanRegistryUnreadable
        expr: (max by (job, subject, app) (selfman_condition{kind="registry"} or (ALERTS{alertname="SelfmanRegistryUnreadable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) unless on (job) (selfman_condition{kind="maintenance"} unless on (job) selfman_condition{kind="maintenance-stopped"})) or (max by (job, subject, app) (selfman_condition{kind="registry"} or (ALERTS{alertname="SelfmanRegistryUnreadable", alertstate="firing"} unless on (job) (selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}))) and on (job, subject, instance) ALERTS{alertname="SelfmanRegistryUnreadable", alertstate="firing"})
        for: 3000s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }}: the last question to a registry of an application has failed, so its updates are not known."
          description: selfman status has the cause. Correct the image or the login, and run selfman updates check {{ $labels.app }}.
