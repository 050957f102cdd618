// The bugs that a scenario can plant. Each is a line BUG or UNLESS_BUG in the code.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::hash_ring {

SIM_BUGS(Mutant,
         (serves_while_leaving, ours, "an old owner goes on until the slot has arrived: what it writes meanwhile is lost",
          "Adya and others 2016, Slicer: an assignment without a lease"),
         (old_parcel_accepted, ours, "a slot that arrives twice is taken twice: old data returns",
          "Redis Cluster specification: a slot's configuration epoch"),
         (deleted_when_sent, ours, "an old owner deletes a slot as soon as it is sent: if the message is lost, so is the slot",
          "Redis, MIGRATE: the key is deleted only after the other instance has answered OK"),
         (answers_left_behind, ours,
          "a slot moves without the last requests of its clients: a repeated append is carried out twice",
          "Ongaro 2014, 6.3: the sessions are a part of the state"),
         (receipt_before_disk, shipped, "a new owner confirms a slot before it is on disk: a crash loses it",
          "Jepsen, NATS 2.12.1"),
         (ring_without_wrap, ours, "a slot behind the last point of the ring has no owner",
          "RJ/ketama: ketama_get_server begins again at point 0"),
         (size_not_prime, ours, "the size of a Maglev table is not prime: no host comes to some of its entries",
          "Eisenbud and others 2016, 3.4: the size must be prime"),
         (one_point, shipped, "each host has one point on the ring, whatever `points` says: some get several times their share",
          "kkdai/consistent#2: the search does not look at virtual nodes"),
         (newest_host_first, shipped, "hosts are numbered from the newest one: with jump hash, most slots move when a host joins",
          "jjneely/buckytools#14: the order of the nodes of a jump hash ring"),
         (data_kept, ours, "an old owner never deletes the data of slots that it has given away",
          "Apache Cassandra, nodetool cleanup: old data stays after a node has joined"),
         (old_receipt_accepted, ours, "a late receipt for an earlier move deletes a slot that leaves again",
          "Redis Cluster specification: a slot's configuration epoch"),
         (read_before_disk, shipped, "answers a read before the value is on disk: after a crash, a client has seen what never was",
          "Jepsen, MongoDB: stale reads, 2015: dirty reads"),
         (equal_map_corrected, ours,
          "a host sends a request back although the other one has the same map: it goes to and fro until the slot arrives", ""),
         (slot_not_passed_on, ours,
          "a host keeps a slot that arrives after the next membership change: everybody looks for it elsewhere", ""),
         (never_shrinks, ours, "the ring takes new hosts, but lets none go: who switches them off loses their keys", ""),
         (not_sent_on, ours, "a host ignores requests for slots that it does not have: clients must try one host after the other",
          "Redis Cluster specification: a node that does not serve the slot answers MOVED"),
         (sent_when_asked, ours,
          "sends its slots again at every request for one of them: the busier a slot is, the longer its way takes",
          "Google SRE book, ch. 22"))

}  // namespace protocols::hash_ring
