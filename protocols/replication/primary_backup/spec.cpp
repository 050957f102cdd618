#include "protocols/replication/primary_backup/spec.hpp"

#include "protocols/parts/kv/measures.hpp"
#include "protocols/replication/primary_backup/claims.hpp"
#include "protocols/replication/primary_backup/sketch.hpp"
#include "sim/check/memory.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::primary_backup {

namespace {

using sim::check::after;
using sim::check::after_nested;
using sim::check::at_nodes;
using sim::check::only_at_members;
using sim::check::Spec;
using sim::check::when_told;

// The primary is called leader here, as in all stores. So a scenario for one store fits the others.
std::string_view role_of(const Node& node) {
  if (node.leads()) return "leader";
  return node.view.has(node.me) ? "backup" : "idle";
}
std::uint64_t epoch_of(const Node& node) { return node.view.number; }
const kv::Machine& machine_of(const Node& node) { return node.data.machine; }
std::optional<kv::Progress> progress_of(const Node& node) {
  if (node.view.number == 0 || node.data.view != node.view.number || !node.view.has(node.me)) return {};
  return kv::Progress{.epoch = node.data.view, .position = node.data.number};
}

// A digest of all that claims read of the requests that wait at a server.
std::uint64_t waiting_digest(const Node& node) {
  sim::Digest d(node.leads() ? 1 : 0);
  for (const Waiting& request : node.lead.waiting)
    sim::hash_all(d, request.session, request.sequence, request.question > node.lead.question);
  return d.value();
}

void add_claims(Spec<Node>& s) {
  const auto at_servers = at_nodes<Node>();
  const auto book_changes = only_at_members(after<&Node::works_in>() | after_nested<&Node::me, &Copy::life>() | when_told<View>());
  const auto data_view_changes = only_at_members(after_nested<&Node::data, &Data::view>());
  const auto waiting_changes = only_at_members(after<waiting_digest>());
  s.always("views-agree", "a view has the same copies at every server", ViewsAgree{}, when_told<View>());
  s.always("view-acknowledged", "the view changes only after its primary has worked in it", ViewAcknowledged{}, book_changes);
  s.always("primary-has-data", "a primary was a copy of the view before, and had all its data", PrimaryHasData{}, book_changes);
  s.always("newest-data-serves", "semi-sync: a new primary serves nobody before it has the newest data of all copies",
           NewestDataServes{}, data_view_changes | when_told<View>());
  s.always("restarts-whole", "a server that restarts carries out no change without those before it", RestartsWhole{},
           data_view_changes);
  s.always("questions-were-asked", "a read waits only for the answer to a question that its primary has asked",
           questions_were_asked, waiting_changes);
  s.always("copies-equal", "a backup that has as many changes as its primary has the same data", CopiesEqual{},
           only_at_members(after_nested<&Node::data, &Data::number>()));
  s.always("accepted-is-there", "a backup has all changes that its primary counts as copied there", accepted_is_there, at_servers);
  s.always("answers-are-copied",
           "sync: a change is at all copies before the client is told; semi-sync: at two servers, or the primary says otherwise",
           AnswersAreCopied{}, at_nodes<kv::Client>() | when_told<View, Degraded>());
  s.conformance("alone-after-silence",
                "semi-sync: a primary goes on without a backup only after it has answered no client for degrade_after",
                AloneAfterSilence{}, waiting_changes | when_told<Degraded>());
  s.conformance("alone-for-a-while",
                "semi-sync: a primary without a backup goes on after degrade_after, and waits for a backup again when one is there",
                AloneForAWhile{}, at_servers);
  s.conformance("resends-are-spaced", "a primary sends changes again only after resend_after, and later more and more seldom",
                ResendsAreSpaced{}, when_told<Waits, SentAgain>());
  s.conformance("all-data-is-needed", "a primary sends a backup all its data only if single changes do not suffice");
  s.always("names-primary", "a server that does not serve sends clients to the primary of its view", names_primary,
           when_told<SentAway>());
  s.conformance("async-answers-at-once", "async: no client waits for a backup");
  s.always("waiting-is-told", "a primary that was replaced says so to the clients that wait for it", WaitingIsTold{},
           waiting_changes);
  s.conformance("resent-in-time", "a primary sends changes again after resend_after if a backup does not answer", ResentInTime{},
                when_told<Waits, SentAgain>());
  s.conformance("saves-are-spaced", "a server saves its whole data no more often than snapshot_after says", SavesAreSpaced{},
                only_at_members(after<sim::check::written>()));
  s.conformance("pings-in-time", "a server pings all servers every ping_interval",
                sim::check::Periodic<Node, Pings, &Config::ping_interval>("pings", "ping_interval"), when_told<Pings>());
  s.conformance("sent-in-time", "async: changes leave for the backups every send_every", SentInTime{}, at_servers);
  s.conformance("dead-copies-go", "a copy that is down leaves the view soon after dead_pings", DeadCopiesGo{},
                sim::check::every(100_ms));
  s.always("copies-stay", "a copy that can work with all other servers is not replaced", CopiesStay{});
  s.always("clients-served",
           "while all servers can work with each other, each client gets its answers before it gives up, unless the data is lost",
           [served = ClientsServed<Node>{}](const Cluster& cluster, sim::NodeId changed) mutable -> Violation {
             Violation violation = served(cluster, changed);
             return violation && stuck(cluster) ? Violation{} : violation;
           });
  s.watches_all();
  s.history("linearizable-kv");
  s.eventually("copies-return", "unless no copy with all data is left, the view soon has enough copies, and they keep up",
               CopiesReturn{}, sim::check::patiently(5_s));
  s.eventually("changes-forgotten", "a server keeps no changes that its saved data has", changes_are_forgotten,
               sim::check::patiently(5_s));
  s.eventually("recent-forgotten", "a primary keeps no changes in memory that all its backups have", recent_is_forgotten,
               sim::check::patiently(5_s));
  s.sometimes(
      "backup-takes-over", "a backup becomes primary",
      [before = View{}](const Cluster& cluster, sim::NodeId) mutable {
        for (const View& view : cluster.told<View>()) {
          if (before.number + 1 == view.number && before.number > 0 && before.copies.front() != view.copies.front()) return true;
          if (view.number > before.number) before = view;
        }
        return false;
      },
      when_told<View>());
  s.sometimes("old-primary-refused", "a server refuses a primary of an earlier view");
  s.sometimes("backup-joined", "a backup gets all data while clients change it, and then the changes since");
  s.sometimes("retry-recognised", "a client repeats a change, and it is not carried out again");
  s.sometimes("change-came-early", "a change overtakes another one on the way to a backup, and has to wait");
  s.sometimes("degraded", "semi-sync: no backup answers for degrade_after, so the primary goes on without");
  s.sometimes("other-backup-had-more", "semi-sync: a new primary gets changes from another backup that only that one had");
  s.sometimes("stuck", "no copy that works has all data, so nobody can be primary: until one returns, or forever", Stuck{});
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.storage == Storage::memory) tolerance.faults.remove(sim::check::kRestarts);  // they can hit all copies at once
  const bool failover_is_safe = config.mode == Mode::sync;
  if (!failover_is_safe) {
    tolerance.faults.remove(sim::check::kRestarts);
    tolerance.faults.remove(sim::check::kBreaksSynchrony);
  }
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("primary-backup", "A key-value store with one primary and its backups; a view service says who is who");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(log::setting_docs({
      {"mode", "which backups must have a change before the client gets its answer: all (sync), one (semi-sync) or none (async)"},
      {"copies", "servers of a view that have the data: the primary and its backups; the others are idle"},
      {"ping_interval", "how often each server says that it lives"},
      {"dead_pings", "after how many missed pings in a row a server counts as dead"},
      {"degrade_after", "semi-sync: after this time without an answer of a backup, the primary works alone; 0s: it waits forever"},
      {"send_every", "async: the primary sends changes to its backups together, this often; a crash loses those not sent yet"},
      {"resend_after", "the primary sends a change again after this time without an answer; then it waits longer and longer"},
      {"storage", "where a server has its data: on its disk, or in memory only, as in the lab: then a restart loses it"},
  }));
  s.clients<kv::Client>();
  s.role<&role_of>({"idle", "backup", "leader"});
  s.epoch<&epoch_of>("view");
  add_claims(s);
  s.mutants<Mutant>();
  kv::add_measures<&machine_of, &progress_of>(s);
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::primary_backup
