# Settings of every test node, one per line. CassandraNode adds the addresses. Size limits keep their stock values.
cluster_name: stillpoint-test
num_tokens: 4
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
auto_bootstrap: false
auto_snapshot: false
commitlog_sync: batch
paxos_variant: v2
memtable_heap_space: 256MiB
key_cache_size: 8MiB
counter_cache_size: 0MiB
file_cache_size: 32MiB
networking_cache_size: 32MiB
concurrent_compactors: 1
disk_failure_policy: die
commit_failure_policy: die
crypto_provider: [{class_name: org.apache.cassandra.security.JREProvider}]
