#include "protocols/transactions/two_phase_commit/claims.hpp"

#include <algorithm>
#include <optional>

#include "protocols/transactions/two_phase_commit/client.hpp"

namespace protocols::two_phase_commit {

namespace {

std::string tx_text(TxId tx) { return "transaction " + std::to_string(tx >> 32U) + "." + std::to_string(tx & 0xFFFFFFFFU); }
std::string text(Decision decision) { return decision == Decision::commit ? "committed" : "aborted"; }

/// The member with the last event; nullptr if it is down or not in this system.
const Node* member(const Cluster& cluster, sim::NodeId changed) {
  const auto members = cluster.members();
  const bool own = std::find(members.begin(), members.end(), changed) != members.end();
  return own && cluster.up(changed) ? &cluster.node(changed) : nullptr;
}
const Node* participant(const Cluster& cluster, sim::NodeId changed) {
  return changed == cluster.members().front() ? nullptr : member(cluster, changed);
}
const Node* coordinator(const Cluster& cluster, sim::NodeId changed) {
  return changed == cluster.members().front() ? member(cluster, changed) : nullptr;
}

/// The participant at a place of a transfer.
sim::NodeId at_place(const Cluster& cluster, std::uint32_t place) {
  const auto members = cluster.members();
  return members[1 + place % (members.size() - 1)];
}

const Client* client(const Cluster& cluster, sim::NodeId changed) {
  return cluster.up(changed) ? cluster.other<Client>(changed) : nullptr;
}

std::uint64_t account_of(const Node& node, const Prepare& prepare) { return prepare.account % node.config.accounts; }

constexpr auto decided_so = [](Decision decision, const Part& part) { return part.decision == decision; };

bool knows(const Node& node, TxId tx, Decision decision) {
  const auto part = node.parts.find(tx);
  return part != node.parts.end() && part->second.decision == decision;
}

}  // namespace

std::vector<Decisions::News> Decisions::look(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const auto [pending, restarted] = pending_.enter(cluster, changed);
  sim::NumberedMap<Decision>& returned = returned_[changed];
  std::vector<News> durable;
  if (restarted) {  // the disk kept the durable records, and perhaps more
    for (const TxId tx : differences(returned, node.parts, decided_so)) {
      if (node.parts.contains(tx)) durable.emplace_back(tx, node.parts.at(tx).decision);
    }
    for (const auto& [tx, c] : node.open) durable.emplace_back(tx, c.decision);
    std::erase_if(durable, [](const News& news) { return news.second == Decision::unknown; });
  }
  for (const Settled& news : cluster.told<Settled>()) {
    if (news.decision != Decision::unknown) pending.emplace_back(News(news.tx, news.decision), cluster.disk(changed).written());
  }
  while (!pending.empty() && pending.front().second <= cluster.disk(changed).synced()) {
    durable.push_back(pending.front().first);
    pending.erase(pending.begin());
  }
  for (const auto& [tx, decision] : durable) returned[tx] = decision;
  return durable;
}

void Requests::look(const Cluster& cluster, sim::NodeId changed) {
  if (const Client* from = client(cluster, changed); from != nullptr) {
    const Transfer& transfer = from->state().transfer;
    if (!asked_.contains(transfer.request)) asked_[transfer.request] = transfer;
  } else if (const Node* node = coordinator(cluster, changed); node != nullptr) {
    // If a crash removed the coordinator's number of starts from the disk, it uses the same transaction numbers again. Nobody has
    // heard of the first ones, because messages wait for the disk.
    while (!request_of_.empty() && request_of_.back().first > node->last_tx) request_of_.pop_back();
    const TxId seen = request_of_.empty() ? 0 : request_of_.back().first;
    for (auto tx = node->open.upper_bound(seen); tx != node->open.end(); ++tx) {
      request_of_.emplace_back(tx->first, tx->second.transfer.request);
    }
  }
}

const Transfer* Requests::of(TxId tx) const {
  const auto request = std::lower_bound(request_of_.begin(), request_of_.end(), std::pair(tx, RequestId{0}));
  if (request == request_of_.end() || request->first != tx) return nullptr;
  const auto transfer = asked_.find(request->second);
  return transfer == asked_.end() ? nullptr : &transfer->second;
}

// ---- AC1 to AC5 -----------------------------------------------------------------------------------------------------------

Violation Agreement::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (member(cluster, changed) == nullptr) return {};
  Own& own = own_[changed];
  if (restarts_.noticed(cluster, changed)) {
    if (Violation lost = forgotten(cluster, changed, own)) return lost;
  }
  for (const auto& [tx, decision] : decisions_.look(cluster, changed)) {
    if (!own.contains(tx)) own[tx] = decision;
    const auto [known, is_new] = decided_.emplace(tx, std::pair(decision, changed));
    if (!is_new && known->second.first != decision)
      return tx_text(tx) + " is " + text(decision) + " at " + cluster.name(changed) + ", but " + text(known->second.first) +
             " at " + cluster.name(known->second.second);
  }
  return {};
}

Violation Agreement::forgotten(const Cluster& cluster, sim::NodeId changed, const Own& own) {
  const Node* node = participant(cluster, changed);
  if (node == nullptr) return {};
  for (const TxId tx : differences(own, node->parts, decided_so)) {
    if (own.contains(tx))
      return cluster.name(changed) + " had " + text(own.at(tx)) + " " + tx_text(tx) + ", and has forgotten it after a restart";
  }
  return {};
}

Violation commit_needs_promises(const Cluster& cluster, sim::NodeId changed) {
  const Node* node = member(cluster, changed);
  if (node == nullptr) return {};
  for (const Settled& news : cluster.told<Settled>()) {
    const auto own = node->parts.find(news.tx);
    if (news.decision != Decision::commit || own == node->parts.end() || !cluster.up(own->second.prepare.other)) continue;
    const Node& other = cluster.node(own->second.prepare.other);
    const auto part = other.parts.find(news.tx);
    if (part != other.parts.end() && part->second.decision != Decision::abort) continue;
    return tx_text(news.tx) + " is committed at " + cluster.name(changed) + ", but " + cluster.name(own->second.prepare.other) +
           (part == other.parts.end() ? " knows of no promise" : " has aborted it");
  }
  return {};
}

Violation AbortNeedsReason::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node* node = member(cluster, changed);
  if (node == nullptr) return {};
  const bool coordinates = coordinator(cluster, changed) != nullptr;
  for (auto tx = node->open.upper_bound(begun_.empty() ? 0 : begun_.rbegin()->first); coordinates && tx != node->open.end(); ++tx) {
    begun_.emplace(tx->first, cluster.steady_clock(changed));
  }
  for (const Settled& news : cluster.told<Settled>()) {
    if (Violation wrong = coordinates ? gave_up(cluster, *node, news) : refused(cluster, changed, news)) return wrong;
  }
  return {};
}

Violation AbortNeedsReason::refused(const Cluster& cluster, sim::NodeId changed, const Settled& news) {
  const Node& node = cluster.node(changed);
  std::set<TxId>& promised = promised_[changed];
  if (news.decision == Decision::unknown) promised.insert(news.tx);
  const auto part = node.parts.find(news.tx);
  if (news.decision != Decision::abort || promised.contains(news.tx) || part == node.parts.end()) return {};
  // It has refused without a promise. If it was told to abort, or the other participant asked before it voted, it knows of no
  // change.
  const Prepare& prepare = part->second.prepare;
  const std::uint64_t account = account_of(node, prepare);
  if (prepare.change == 0 || node.locks.contains(account)) return {};
  if (static_cast<std::int64_t>(node.balance[account]) + prepare.change < 0) return {};
  return cluster.name(changed) + " refuses " + tx_text(news.tx) + ", but account " + std::to_string(account) + " is free and has " +
         std::to_string(node.balance[account]);
}

Violation AbortNeedsReason::gave_up(const Cluster& cluster, const Node& coordinator, const Settled& news) const {
  const auto begun = begun_.find(news.tx);
  if (news.decision != Decision::abort || begun == begun_.end()) return {};
  const sim::Duration waited = cluster.steady_clock(cluster.members().front()) - begun->second;
  // By a clock that drifts, a timer can fire a little early: its length is rounded, and stays if the drift changes.
  if (waited >= coordinator.config.vote_timeout - coordinator.config.vote_timeout / 20) return {};
  for (const sim::NodeId id : cluster.members()) {
    if (knows(cluster.node(id), news.tx, Decision::abort)) return {};
  }
  return "the coordinator aborts " + tx_text(news.tx) + " after " + sim::to_text(waited) + ", but nobody refused it";
}

Violation GivesUpInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const sim::NodeId first = cluster.members().front();
  const sim::Time now = cluster.steady_clock(first);
  if (!cluster.in_touch(first, first)) stood_still_ = now;
  const Node* node = coordinator(cluster, changed);
  if (node == nullptr) return {};
  for (auto tx = node->open.upper_bound(newest_); tx != node->open.end(); ++tx) {
    newest_ = tx->first;
    begun_.emplace(tx->first, now);
  }
  for (const Settled& news : cluster.told<Settled>()) {
    const auto begun = begun_.find(news.tx);
    if (begun == begun_.end()) continue;
    const sim::Time since = begun->second;
    begun_.erase(begun);
    if (since <= stood_still_ || now - since <= node->config.vote_timeout + kSoon) continue;
    return "the coordinator has waited " + sim::to_text(now - since) + " for the votes on " + tx_text(news.tx) +
           ", and \"vote_timeout\" is " + sim::to_text(node->config.vote_timeout);
  }
  return {};
}

Violation RefusalDecides::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (participant(cluster, changed) != nullptr) {
    for (const Settled& news : cluster.told<Settled>()) {
      if (news.decision == Decision::abort) refused_.emplace(cluster.happening().event, news.tx);
    }
  }
  const Node* node = coordinator(cluster, changed);
  const auto refused = node == nullptr ? refused_.end() : refused_.find(cluster.happening().cause);
  if (refused == refused_.end()) return {};
  const auto open = node->open.find(refused->second);
  if (open == node->open.end() || open->second.decision != Decision::unknown) return {};
  return "the coordinator has heard that " + cluster.name(cluster.happening().from) + " refuses " + tx_text(open->first) +
         ", and still waits for votes";
}

Violation AbortsAreTold::operator()(const Cluster& cluster, sim::NodeId changed) {
  const sim::NodeId first = cluster.members().front();  // the coordinator
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id) || !cluster.in_touch(id, first)) troubled_ = cluster.now();
    troubled_ = std::max(troubled_, cluster.since(id));
  }
  const Node* node = participant(cluster, changed);
  if (node == nullptr) return {};
  for (const Settled& news : cluster.told<Settled>()) {
    if (news.decision != Decision::abort || news.doubt == sim::Duration{}) continue;  // without doubt, it has refused itself
    if (cluster.now() - troubled_ <= news.doubt) continue;
    asked_ = news.doubt >= node->config.vote_timeout + node->config.resend ? asked_ + 1 : 0;
    if (asked_ < kMany) continue;
    return "the last " + std::to_string(kMany) + " aborts all came only after the participant had asked, for example " +
           tx_text(news.tx) + " at " + cluster.name(changed);
  }
  return {};
}

Violation RepeatsPatiently::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node* node = member(cluster, changed);
  if (node == nullptr) return {};
  Seen& seen = seen_.of(cluster, changed);
  for (const Settled& news : cluster.told<Settled>()) {
    if (node->role == Role::participant && news.decision != Decision::unknown) {
      seen.last.erase(news.tx);
    } else {
      seen.last[news.tx] = cluster.now();
    }
  }
  for (const Repeated& repeated : cluster.told<Repeated>()) {
    const auto [last, first] = seen.last.emplace(repeated.tx, cluster.now());
    const sim::Duration waited = cluster.now() - std::exchange(last->second, cluster.now());
    if (first || waited * 2 >= node->config.resend) continue;  // after a restart it asks at once
    return cluster.name(changed) + " sends a message about " + tx_text(repeated.tx) + " again after " + sim::to_text(waited) +
           ", and \"resend\" is " + sim::to_text(node->config.resend);
  }
  return {};
}

Violation RepeatsInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node* node = member(cluster, changed);
  if (node == nullptr) return {};
  Seen& seen = seen_.of(cluster, changed);
  const sim::Time now = cluster.steady_clock(changed);
  const sim::Duration resend = node->config.resend;
  const bool coordinates = node->role == Role::coordinator;
  for (const Settled& news : cluster.told<Settled>()) {
    const bool waits = news.decision == (coordinates ? Decision::commit : Decision::unknown);
    if (waits) {
      seen.due[news.tx] = now + resend + (coordinates ? sim::Duration{} : node->config.vote_timeout);
    } else {
      seen.due.erase(news.tx);
    }
  }
  for (const Repeated& repeated : cluster.told<Repeated>()) {
    const auto [due, first] = seen.due.emplace(repeated.tx, now);
    const sim::Duration late = now - std::exchange(due->second, now + resend);
    if (late <= resend || !cluster.in_touch(changed, changed)) seen.late = 0;
    if (late <= resend || now - seen.last_late < resend) continue;
    seen.last_late = now;
    if (++seen.late < kMany) continue;
    return cluster.name(changed) + " sends a message about " + tx_text(repeated.tx) + " again " + sim::to_text(late) +
           " too late, and \"resend\" is " + sim::to_text(resend);
  }
  return {};
}

Violation NobodyInDoubt::operator()(const Cluster& cluster, sim::NodeId) {
  if (!looked_) {
    looked_ = true;
    for (const sim::NodeId id : cluster.members()) {
      for (const auto& [tx, part] : cluster.node(id).parts) {
        if (part.decision == Decision::unknown) open_.emplace_back(id, tx);
      }
    }
  }
  while (!open_.empty()) {
    const auto [id, tx] = open_.back();
    const auto& parts = cluster.node(id).parts;
    const auto part = parts.find(tx);
    if (!cluster.up(id) || (part != parts.end() && part->second.decision == Decision::unknown))
      return cluster.name(id) + " is in doubt about " + tx_text(tx);
    open_.pop_back();
  }
  return {};
}

Violation CommitsAreForgotten::operator()(const Cluster& cluster, sim::NodeId) {
  const sim::NodeId id = cluster.members().front();
  if (!cluster.up(id)) return "the coordinator is down";
  const auto& open = cluster.node(id).open;
  if (!open_) {
    open_.emplace();
    for (const auto& [tx, c] : open) open_->push_back(tx);
  }
  for (; !open_->empty(); open_->pop_back()) {
    if (open.contains(open_->back())) return "the coordinator still repeats its decision about " + tx_text(open_->back());
  }
  return {};
}

// ---- what clients see -------------------------------------------------------------------------------------------------------

Violation ToldIsDecided::operator()(const Cluster& cluster, sim::NodeId changed) {
  requests_.look(cluster, changed);
  if (client(cluster, changed) != nullptr) return told(cluster, changed);
  if (member(cluster, changed) == nullptr) return {};
  for (const auto& [tx, decision] : decisions_.look(cluster, changed)) {
    if (decision != Decision::commit) continue;
    if (Violation wrong = decided(cluster, changed, tx)) return wrong;
  }
  return {};
}

Violation ToldIsDecided::decided(const Cluster& cluster, sim::NodeId where, TxId tx) {
  const Transfer* transfer = requests_.of(tx);
  if (transfer == nullptr) return cluster.name(where) + " commits " + tx_text(tx) + ", for which no client asked";
  const auto request = [&] { return "request " + std::to_string(transfer->request); };
  const auto [known, is_new] = committed_.emplace(transfer->request, tx);
  if (!is_new && known->second != tx)
    return request() + " is carried out twice: by " + tx_text(known->second) + " and by " + tx_text(tx);
  const auto answer = told_.find(transfer->request);
  if (answer == told_.end() || answer->second) return {};
  return "a client was told that " + request() + " is aborted, and now " + cluster.name(where) + " commits " + tx_text(tx) +
         " for it";
}

Violation ToldIsDecided::told(const Cluster& cluster, sim::NodeId who) {
  const Payer::State& state = client(cluster, who)->state();
  std::uint64_t& seen = answered_[who];
  if (state.answered == seen) return {};
  seen = state.answered;
  if (seen == 0) return {};  // the client was restarted
  const RequestId request = state.transfer.request;
  const auto said = [&] {
    return cluster.name(who) + " is told that request " + std::to_string(request) + " is " +
           (state.committed ? "committed" : "aborted");
  };
  const auto [known, is_new] = told_.emplace(request, state.committed);
  if (!is_new && known->second != state.committed) return said() + ", and was told the opposite before";
  const auto tx = committed_.find(request);
  if (state.committed && tx == committed_.end()) return said() + ", but no log says so";
  if (!state.committed && tx != committed_.end()) return said() + ", but " + tx_text(tx->second) + " has committed it";
  return {};
}

// Only what the client itself waits for counts, and only if it can be reached when the decision is made.
Violation AnswersAtOnce::operator()(const Cluster& cluster, sim::NodeId changed) {
  requests_.look(cluster, changed);
  if (const Client* from = client(cluster, changed); from != nullptr) {
    const Payer::State& state = from->state();
    const bool answered = std::exchange(answered_[changed], state.answered) != state.answered && state.answered != 0;
    const auto made = answered ? made_.find(state.transfer.request) : made_.end();
    if (made != made_.end()) {
      std::uint32_t& missed = missed_[state.committed ? 1 : 0];
      missed = made->second == cluster.happening().cause ? 0 : missed + 1;
      made_.erase(made);
      if (missed == kMany)
        return "the last " + std::to_string(kMany) + (state.committed ? " commits" : " aborts") +
               " were told only to clients that asked again, for example " + cluster.name(changed);
    }
    if (state.asked > state.answered + state.given_up) {
      waits_[state.transfer.request] = changed;
    } else {
      waits_.erase(state.transfer.request);
      made_.erase(state.transfer.request);
    }
    return {};
  }
  if (coordinator(cluster, changed) == nullptr) return {};
  for (const Settled& news : cluster.told<Settled>()) {
    const Transfer* transfer = requests_.of(news.tx);
    const auto who = transfer == nullptr ? waits_.end() : waits_.find(transfer->request);
    if (who == waits_.end() || !cluster.in_touch(who->second, changed)) continue;
    made_.emplace(transfer->request, cluster.happening().event);
  }
  return {};
}

void MoneyIsConserved::book(const Cluster& cluster, sim::NodeId where, TxId tx, Decision decision, Books& books) const {
  Change& change = books.decided[tx];
  if (change.decision == Decision::commit) return;
  change.decision = decision;
  const Transfer* transfer = decision == Decision::commit ? requests_.of(tx) : nullptr;
  if (transfer == nullptr) return;
  constexpr std::uint64_t kMost = std::uint64_t{1} << 62U;  // more than there is: the balance can never be right
  const auto amount = static_cast<std::int64_t>(std::min(transfer->amount, kMost));
  change.account = transfer->account % books.balance.size();
  if (at_place(cluster, transfer->from) == where) change.amount -= amount;
  if (at_place(cluster, transfer->to) == where) change.amount += amount;
  books.balance[change.account] += change.amount;
}

Violation MoneyIsConserved::operator()(const Cluster& cluster, sim::NodeId changed) {
  requests_.look(cluster, changed);
  const Node* node = participant(cluster, changed);
  if (node == nullptr) return {};
  Books& books = books_[changed];
  if (books.balance.empty()) books.balance.assign(node->config.accounts, static_cast<std::int64_t>(node->config.balance));
  if (restarts_.noticed(cluster, changed)) {  // records that were not durable are gone
    const auto still = [](const Change& change, const Part& part) { return part.decision == change.decision; };
    for (const TxId tx : differences(books.decided, node->parts, still)) {
      const Change lost = std::exchange(books.decided[tx], {});
      books.balance[lost.account] -= lost.amount;
      if (node->parts.contains(tx)) book(cluster, changed, tx, node->parts.at(tx).decision, books);
    }
  }
  for (const Settled& news : cluster.told<Settled>()) book(cluster, changed, news.tx, news.decision, books);
  for (std::size_t account = 0; account < books.balance.size(); ++account) {
    const auto has = static_cast<std::int64_t>(node->balance[account]);
    if (has == books.balance[account] && has >= 0) continue;
    return "account " + std::to_string(account) + " at " + cluster.name(changed) + " has " + std::to_string(has) +
           "; after all committed transfers it should have " + std::to_string(books.balance[account]);
  }
  return {};
}

Violation LocksExclude::promised(const Cluster& cluster, sim::NodeId where, TxId tx, Seen& seen) {
  const Node& node = cluster.node(where);
  const auto part = node.parts.find(tx);
  if (part == node.parts.end()) return {};
  const std::uint64_t account = account_of(node, part->second.prepare);
  const auto [known, is_new] = seen.in_doubt.emplace(account, tx);
  if (is_new || known->second == tx) return {};
  return tx_text(known->second) + " and " + tx_text(tx) + " are both in doubt about account " + std::to_string(account) + " at " +
         cluster.name(where);
}

Violation LocksExclude::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node* node = participant(cluster, changed);
  if (node == nullptr) return {};
  Seen& seen = seen_.of(cluster, changed);
  if (!std::exchange(seen.started, true)) {
    for (const auto& [tx, part] : node->parts) {
      if (part.decision != Decision::unknown) continue;
      if (Violation both = promised(cluster, changed, tx, seen)) return both;
    }
  }
  for (const Settled& news : cluster.told<Settled>()) {
    if (news.decision != Decision::unknown) {
      std::erase_if(seen.in_doubt, [&](const auto& account) { return account.second == news.tx; });
    } else if (Violation both = promised(cluster, changed, news.tx, seen)) {
      return both;
    }
  }
  for (const auto& [account, tx] : node->locks) {
    if (!seen.in_doubt.contains(account))
      return "account " + std::to_string(account) + " at " + cluster.name(changed) + " stays locked by " + tx_text(tx) +
             ", which is decided";
  }
  for (const auto& [account, tx] : seen.in_doubt) {
    if (!node->locks.contains(account))
      return "account " + std::to_string(account) + " at " + cluster.name(changed) + " is not locked, but " + tx_text(tx) +
             " is in doubt about it";
  }
  return {};
}

}  // namespace protocols::two_phase_commit
