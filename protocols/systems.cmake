# The catalogue: a line for each folder, in the order of `simulate list`. cmake/modules.cmake explains the arguments.
faultline_system(parts/admission)
faultline_system(parts/balancing)
faultline_system(parts/billing)
faultline_system(parts/channels)
faultline_system(parts/clients)
faultline_system(parts/clocks)
faultline_system(parts/detector)
faultline_system(parts/log TESTS_USE consensus/raft consensus/paxos messaging/broker)
faultline_system(parts/kv USES parts/clients parts/log)
faultline_system(parts/resilience)
faultline_system(parts/transactions USES parts/clients)

faultline_system(basics/clocks USES parts/clocks)
faultline_system(basics/failure_detector USES parts/detector)
faultline_system(basics/election USES parts/detector parts/log)
faultline_system(basics/mutex USES parts/channels)
faultline_system(basics/snapshot USES parts/channels)
faultline_system(basics/termination USES parts/channels)
faultline_system(basics/flake USES parts/clients)

faultline_system(consensus/raft USES parts/kv parts/log)
faultline_system(consensus/paxos USES consensus/synod parts/kv parts/log)
faultline_system(consensus/synod)

faultline_system(replication/primary_backup USES parts/kv parts/log)
faultline_system(replication/chain USES parts/kv parts/log)
faultline_system(replication/quorum USES parts/kv)
faultline_system(replication/isr USES parts/kv parts/log)
faultline_system(replication/placement)

faultline_system(sharding/ranges USES parts/clocks parts/kv parts/log parts/transactions)
faultline_system(sharding/hash_ring USES parts/balancing parts/kv parts/log)

faultline_system(eventual/crdt USES parts/clients SPECS crdt::specs)
faultline_system(eventual/dynamo USES parts/balancing parts/clients parts/kv)

faultline_system(gossip/rumour USES parts/kv SPECS gossip::spec)
faultline_system(gossip/swim)

faultline_system(transactions/saga USES parts/clients SPECS saga::spec saga::service_spec)
faultline_system(transactions/choreography USES parts/clients transactions/saga)
faultline_system(transactions/two_phase_commit USES parts/clients)
faultline_system(transactions/occ_store USES parts/log parts/transactions)

faultline_system(messaging/broker USES parts/clients parts/log replication/isr SPECS broker::spec broker::consumer_spec)
faultline_system(messaging/queue USES parts/clients parts/log SPECS queue::spec queue::consumer_spec)

faultline_system(services/service USES parts/clients parts/resilience SPECS services::spec services::registry_spec
                 SETTINGS config.cpp endpoints.cpp)
faultline_system(services/outbox USES messaging/queue parts/clients services/service)
faultline_system(services/rate_limit USES parts/clients parts/resilience services/service SPECS rate_limit::spec rate_limit::store_spec)
faultline_system(services/storefront USES consensus/paxos consensus/raft parts/clients parts/kv parts/resilience transactions/saga)
faultline_system(services/shop USES eventual/dynamo messaging/queue parts/clients parts/kv sharding/ranges transactions/saga
                 SPECS shop::spec shop::worker_spec)
faultline_system(services/lock_service USES parts/log SPECS lock_service::spec lock_service::user_spec lock_service::storage_spec)
faultline_system(services/balancer USES parts/balancing parts/kv services/service SETTINGS config.cpp)
faultline_system(services/mesh USES services/balancer services/service SPECS mesh::spec mesh::control_spec)

faultline_system(platform/container SPECS container::spec container::registry_spec)
faultline_system(platform/serverless USES messaging/broker messaging/queue parts/billing parts/clients)
faultline_system(platform/kubernetes USES parts/admission parts/log services/balancer services/mesh services/service TESTS_USE consensus/raft
                 SPECS kubernetes::spec kubernetes::kubelet_spec kubernetes::load_spec
                 SETTINGS read objects images cron autoscaling ports service storage pod)
faultline_system(platform/cloud USES parts/billing parts/kv parts/resilience services/balancer
                 SPECS cloud::spec cloud::rack_spec cloud::storage_spec cloud::user_spec cloud::shuffle_spec)
faultline_system(platform/cluster_autoscaler USES parts/billing platform/cloud platform/kubernetes)

faultline_system(compute/mpi)
faultline_system(compute/openmp)
faultline_system(compute/actors SPECS actors::spec actors::journal_spec)
