# Alert rules for Prometheus. Each party's processes must be a job of their own, whose name begins with morphogen.
groups:
  - name: morphogen
    rules:
      - alert: MorphogenProcessGone
        expr: up{job=~"morphogen.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          action: "Restart it; it recovers from its disk. Lookups continue as long as another replica answers."
      - alert: MorphogenLookupsFail
        expr: max by (job) (morphogen_lookups_possible) == 0 or (max by (job) (morphogen_party_state{state="DOWN"}) == 1 unless on (job) morphogen_lookups_possible)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Lookups are failing"
          action: "morphogen admin status shows which party is at fault, and how to recover."
      - alert: MorphogenBlockGrowsOld
        expr: min by (job) (morphogen_common_block_age_seconds) > 60
        for: 20s
        labels: { severity: warning }
        annotations:
          summary: "The newest block that both parties have is {{ $value }} s old; wallets refuse blocks older than 120 s"
          action: "morphogen admin status shows which party has stalled, and why."
      - alert: MorphogenClientPortUnreachable
        expr: max by (job) (morphogen_party_problems{kind="CLIENT_PORT_UNREACHABLE"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A process is unreachable at the address advertised to clients"
          action: "morphogen admin status names it. Check its advertise setting, the firewall and the load balancer."
      - alert: MorphogenProbeFails
        expr: morphogen_probe_success == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A read from outside fails, or wallets refuse its block"
          action: "The output of morphogen probe shows why; morphogen admin status shows which party is at fault."
      - alert: MorphogenNearCapacity
        # A few wallets keep a large node scanning all the time, so the passes must be filling up too.
        expr: >-
          rate(morphogen_scan_busy_seconds_total[5m]) > 0.7 and
          rate(morphogen_scanned_key_bytes_total[5m]) / rate(morphogen_scanned_bytes_total[5m]) > morphogen_pass_keys / 6
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} scans {{ $value | humanizePercentage }} of the time, for many wallets at once"
          action: "Add replicas or cores. If few callers cause it, set callerScanRate."
      - alert: MorphogenCallersRefused
        expr: rate(morphogen_refused_total{what=~"QUERY|CALL|CONNECTION"}[5m]) > 1 or morphogen_connections_open / morphogen_connections_limit > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is running out of request slots or connections, and evicts the callers that hold the most"
          action: "Add replicas; for connections, raise the heap and the limit on open files."
      - alert: MorphogenChunksDamaged
        expr: increase(morphogen_chunks_damaged_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} found a damaged chunk and repaired it"
          action: "Its log shows whether the damage was in memory or on disk. Test that hardware if it happens again."
      - alert: MorphogenOneReplicaLeft
        expr: min by (job) (morphogen_party_replicas_fewest) == 1 and on (job) max by (job) (morphogen_party_problems{kind="REPLICAS_MISSING"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A shard has only one replica left"
          action: "morphogen admin status shows which nodes are missing: repair one before the last one fails."
      - alert: MorphogenNoLeader
        expr: (sum by (job) (morphogen_coordinator_leads) or 0 * sum by (job) (up{job=~"morphogen.*"})) < 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No coordinator is the leader: no blocks are applied, and nothing can be changed"
          action: "Start a coordinator, and check that it can reach ZooKeeper."
      - alert: MorphogenZooKeeperAway
        expr: morphogen_zookeeper_connected == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no connection to ZooKeeper"
          action: "Start ZooKeeper, or fix the network between them. No block is applied meanwhile, so wallets fail after two minutes, and all lookups after a window."
      - alert: MorphogenBlocksStandStill
        expr: max by (job) (morphogen_party_stalled) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The party has stopped following the chain"
          action: "morphogen admin status shows why: usually the execution client, or a node that is not applying blocks."
      - alert: MorphogenBlocksBehind
        expr: min by (job) (morphogen_party_blocks_behind) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The party is {{ $value }} blocks behind its execution client"
          action: "Check block processing times on the coordinator's page, and whether nodes are overloaded."
      - alert: MorphogenNoBackup
        expr: max by (job) (morphogen_party_problems{kind="BACKUP_FAILED"}) > 0 or min by (job) (morphogen_backup_age_seconds) > 2 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The party is not backed up, or a backup is damaged"
          action: "morphogen admin status shows why: a disk that is full or not mounted, or a bucket that rejects requests."
      - alert: MorphogenRenewalFails
        expr: max by (job) (morphogen_party_problems{kind="RENEWAL_FAILED"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The next generation is due but cannot be built"
          action: "morphogen admin status shows why. The current generation is served until its tables are full."
      - alert: MorphogenTablesFill
        expr: max by (job) (morphogen_party_problems{kind="TABLES_FILLING"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A table is nearly full, and no renewal is due soon"
          action: "Run morphogen admin renew at both parties within days."
      - alert: MorphogenForkUnknown
        expr: max by (job) (morphogen_party_problems{kind="FORK_UNKNOWN"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "This release does not support an upcoming hard fork"
          action: "Upgrade Morphogen before the time that morphogen admin status names."
      - alert: MorphogenNoBlocksForWallets
        expr: max by (job) (morphogen_party_warnings{kind=~"BLOCKS_UNAVAILABLE|HISTORY_PRUNED"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "An execution client lacks blocks or receipts that wallets ask for"
          action: "morphogen admin status shows which, and what to change there. Lookups are unaffected."
      - alert: MorphogenRowsDiffer
        expr: max by (job) (morphogen_party_problems{kind="ROWS_DIFFER"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Rows that should be identical differ, so some lookups fail"
          action: "morphogen admin status shows where, and how to find out who is right."
      - alert: MorphogenRowsWrong
        expr: sum by (job) (increase(morphogen_comparisons_total{outcome="renewed"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A node had wrong rows and has copied them again"
          action: "The leader's log names the node. Test its machine if it happens again."
      - alert: MorphogenNodeWrong
        expr: max by (job) (morphogen_party_problems{kind=~"NODE_SHUT_OUT|REPAIRS_RECUR"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A node is shut out for wrong answers, or needs one repair after another"
          action: "morphogen admin status names it. Test its machine's memory; morphogen admin readmit then lets it back in."
      - alert: MorphogenMachineAway
        expr: max by (job) (morphogen_party_problems{kind="MACHINE_AWAY"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A machine of the party does not answer"
          action: "morphogen admin status names it. Start it, or remove it if it is lost for good."
      - alert: MorphogenEnsembleSplit
        expr: max by (job) (morphogen_party_problems{kind="ENSEMBLE_SPLIT"}) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "The members' ZooKeeper servers follow different leaders"
          action: "Repair the network between the members; they then mend it by themselves."
      - alert: MorphogenMemoryShort
        expr: max by (job) (morphogen_party_warnings{kind="MEMORY_SHORT"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The members' memory holds no second replica, or will not after the next renewal"
          action: "Add memory or a machine."
      - alert: MorphogenRemovedNameAnswers
        expr: max by (job) (morphogen_party_warnings{kind="REMOVED_NAME_ANSWERS"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The name of a removed machine still answers as this party"
          action: "morphogen admin status has the name. Point it at a member, or delete it."
      - alert: MorphogenCertificateEnds
        expr: morphogen_certificate_days <= morphogen_certificate_warning_days
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires in {{ $value | humanize }} days"
          action: "Issue a new one with morphogen certificates renew and copy it over the old file; it is reloaded immediately."
      - alert: MorphogenCertificateNotRenewed
        expr: max by (job) (morphogen_party_warnings{kind="CERTIFICATE_EXPIRING"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A certificate that clients see at one of the parties will soon expire"
          action: "morphogen admin status names the address. Find out why its renewal fails."
      - alert: MorphogenCertificateUntrusted
        expr: max by (job) (morphogen_party_warnings{kind="CERTIFICATE_UNTRUSTED"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Clients refuse the party's certificate, unless they are configured to trust its CA"
          action: "Serve a public CA's certificate with its whole chain, or name your own CA in probe.tls.trusted."
      - alert: MorphogenWindowShortened
        expr: max by (job) (morphogen_party_warnings{kind="WINDOW_SHORTENED"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "A node keeps fewer epochs than it should"
          action: "morphogen admin status names it. Raise its windowMemory and its heap."
      - alert: MorphogenDiskFills
        expr: max by (job) (morphogen_party_warnings{kind="DISK_FILLING"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "A disk will be full within a week, or lacks space for the next checkpoint or renewal"
          action: "morphogen admin status names it. Free up space, or enlarge it."
      - alert: MorphogenDiskFull
        expr: disk_free_bytes{job=~"morphogen.*"} / disk_total_bytes < 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.instance }} is almost full"
          action: "Free up space: a node with a full disk cannot apply blocks."
      - alert: MorphogenNewSnapshotDue
        expr: max by (job) (morphogen_party_overflow_used) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A table has filled up"
          action: "Build a newer snapshot and publish it. The party keeps serving meanwhile, but blocks take longer."
