#include "protocols/gossip/rumour/spec.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "protocols/gossip/rumour/claims.hpp"
#include "protocols/gossip/rumour/sketch.hpp"
#include "protocols/gossip/rumour/store_claims.hpp"
#include "protocols/parts/kv/client.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::gossip {

namespace {

using sim::check::when_told;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)
using sim::check::Spec;

void add_claims(Spec<Node>& s) {
  const sim::check::Occasion changes = when_told<Touched>() | sim::check::when_started();  // all that Changes reads
  s.always("never-goes-back", "a running site never replaces a version of a key by an older version", GoesForward(false), changes);
  s.always("no-resurrection", "while a death certificate must be kept, no site takes the deleted item back", GoesForward(true),
           changes);
  s.always("stamps-are-issued", "the time stamp of a version names the site that made it", StampsAreIssued{}, changes);
  s.always("answers-as-store", "a site answers from the data that it holds, and an update changes this data as the client asked",
           AnswersAsStore{}, changes | when_told<Served>());
  s.always("disk-has-it", "a site's data is on its disk, and a restarted site has all data that its disk kept", DiskHasIt{},
           changes | sim::check::after<sim::check::written>());
  s.always("nothing-is-lost", "a value that is on a disk stays on some site until a later version replaces it", NothingIsLost{});
  s.always("answered-is-kept", "no crash takes back an update if its client knows that it is done", AnsweredIsKept{});
  s.conformance("tells-often-enough", "a site tells a rumour until k contacts count, and also tells a certificate that it awakens",
                TellsOftenEnough{});
  s.conformance("interest-ends", "a site stops telling a rumour as soon as k others have known it already", InterestEnds{},
                changes | when_told<Contact>());
  s.conformance("tells-all", "in each cycle, a site tells all its rumours to another site");
  s.conformance("cycles-in-time", "a site that has rumours tells them to another site every rumour_interval", CyclesInTime{});
  s.conformance("cycles-are-spaced", "a site tells its rumours no more often than rumour_interval says",
                sim::check::Periodic<Node, Spreads, &Config::rumour_interval>("tells its rumours", "rumour_interval",
                                                                              sim::check::Pace::at_most),
                when_told<Spreads>());
  s.conformance("mail-goes-to-all", "with direct_mail, a site mails its updates to all others", MailGoesToAll{});
  s.conformance("retention-is-shared", "the retention sites of death certificates are chosen at random", RetentionIsShared{},
                changes);
  s.conformance("coin-is-fair",
                "with coin, a site stops telling a rumour with probability 1/k after each contact that knew it already",
                CoinIsFair{}, when_told<Contact>());
  s.conformance("news-is-passed-on",
                "a site passes on the rumours that are new to it, and what anti-entropy brings, if redistribute is set",
                NewsIsPassedOn{}, changes);
  s.conformance("certificates-age", "a site keeps a death certificate exactly as long as the settings say", CertificatesAge{});
  s.conformance("lists-differences", "a site lists its versions for another site only if their checksums differ");
  s.conformance("resolves-as-set",
                "when two sites compare their items, they send items only in the directions that anti_entropy says");
  s.conformance("wants-news", "a site asks another one only for versions that it does not have", wants_news, when_told<Resolves>());
  s.conformance(
      "exchanges-in-time", "a site begins an anti-entropy exchange every anti_entropy_interval",
      sim::check::Periodic<Node, Exchanges, &Config::anti_entropy_interval>("begins an exchange", "anti_entropy_interval"),
      when_told<Exchanges>());
  s.conformance("log-stays-short", "the log of a site has few records more than three times its items", LogStaysShort{},
                sim::check::after<sim::check::written>());
  s.conformance("checksum-adds-up", "the checksum of a site covers exactly the items that it passes on", ChecksumAddsUp{}, changes);

  s.sometimes("anti-entropy-mended", "anti-entropy brings an update that the rumours did not bring");
  s.sometimes("rumour-was-news", "a rumour brings an update that the site did not know");
  s.sometimes("spreads-in-time", "an update reaches two thirds of the n sites within 2 log2 n + 8 cycles", SpreadsInTime{});
  s.sometimes("interest-lost", "a site stops telling a rumour, because enough others knew it already");
  s.sometimes("mail-delivered", "an update arrives by direct mail");
  s.sometimes("written-after-deletion", "a deleted key gets a new value, with a later time stamp than the death certificate");
  s.sometimes("certificate-dormant", "a retention site keeps a death certificate, but does not pass it on any more");
  s.sometimes("certificate-forgotten", "a site forgets a death certificate because its time is over");
  s.sometimes("certificate-awakened",
              "a deleted item comes to a site with a dormant certificate, and the certificate spreads again");

  s.eventually("deletions-win", "no live site has an item if a live site knows that it was deleted later", DeletionsWin{},
               sim::check::patiently(30_s));
  s.converges("convergence", "all live sites give the same answers; once writes stop, each has the newest update of every key",
              Convergence{}, sim::check::patiently(30_s))
      .stays_for(1_s, 250_ms);
  s.eventually("rumours-die", "no site tells the same rumour for longer than 60 cycles", RumoursDie{}, sim::check::patiently(30_s));
}

/// `part` / `whole` to three decimals.
std::string decimal(std::uint64_t part, std::uint64_t whole) {
  const std::uint64_t thousandths = whole == 0 ? 0 : (part * 1000 + whole / 2) / whole;
  std::string fraction = std::to_string(1000 + thousandths % 1000);
  fraction.front() = '.';
  return std::to_string(thousandths / 1000) + fraction;
}

/// The spread of the newest version of each key over the live sites: the sites that lack it, and its delay after the write.
struct Reach {
  std::uint64_t sites = 0;
  std::uint64_t keys = 0;
  std::uint64_t holders = 0;  // (site, key) pairs
  sim::Duration sum{};        // total time from writing to arrival, over those
  sim::Duration last{};
};

Reach reach(const Cluster& cluster) {
  std::map<std::uint32_t, std::pair<Stamp, bool>> newest;  // the flag: is it a deletion?
  Reach out;
  const auto each = [&](auto&& f) {
    for (const sim::NodeId id : cluster.members()) {
      if (!cluster.up(id)) continue;
      for (const Entry& entry : cluster.node(id).entries) f(entry);
    }
  };
  each([&](const Entry& entry) {
    const std::pair<Stamp, bool> version{entry.item().stamp, entry.item().deleted};
    const auto at = newest.try_emplace(entry.item().key, version).first;
    at->second = std::max(at->second, version);
  });
  std::erase_if(newest, [](const auto& n) { return n.second.second; });
  for (const sim::NodeId id : cluster.members()) out.sites += cluster.up(id) ? 1 : 0;
  out.keys = newest.size();
  each([&](const Entry& entry) {
    const auto at = newest.find(entry.item().key);
    if (at == newest.end() || at->second.first != entry.item().stamp) return;
    ++out.holders;
    const sim::Duration took = std::max(sim::Duration{}, entry.learned - entry.item().stamp.at);
    out.sum = out.sum + took;
    out.last = std::max(out.last, took);
  });
  return out;
}

/// One figure from the sites' tallies, per update and site.
class PerUpdateAndSite {
 public:
  explicit PerUpdateAndSite(std::uint64_t Tally::*figure) : figure_(figure) {}
  void operator()(const Cluster& cluster, sim::NodeId) {
    sites_ = cluster.members().size();
    for (const Tally& tally : cluster.told<Tally>()) {
      made_ += tally.updates_made;
      sum_ += tally.*figure_;
    }
  }
  sim::Value value() const { return sim::Value(decimal(sum_, made_ * sites_)); }

 private:
  std::uint64_t Tally::*figure_;
  std::uint64_t sites_ = 0;
  std::uint64_t made_ = 0;
  std::uint64_t sum_ = 0;
};

// Demers's figures (§1), for the newest version of each key at the end of the run. Deletions do not count.
void add_measures(Spec<Node>& s) {
  s.measure("residue", "share of live sites that lack the newest version of a key", [](const Cluster& cluster) {
    const Reach r = reach(cluster);
    return decimal(r.sites * r.keys - r.holders, r.sites * r.keys);
  });
  s.observe("traffic", "updates sent, per update made and per site (the paper's m)", PerUpdateAndSite(&Tally::updates_sent));
  s.measure("t-ave", "mean time from an update to its arrival at a site", [](const Cluster& cluster) {
    const Reach r = reach(cluster);
    return to_text(sim::Duration{r.holders == 0 ? 0 : r.sum.ns / static_cast<std::int64_t>(r.holders) / 1'000'000 * 1'000'000});
  });
  s.measure("t-last", "longest time from an update to its arrival at a site",
            [](const Cluster& cluster) { return to_text(sim::Duration{reach(cluster).last.ns / 1'000'000 * 1'000'000}); });
  s.observe("mended", "updates that came by anti-entropy, per update made and per site", PerUpdateAndSite(&Tally::mended));
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  // A site that is away for longer than the death certificates last brings deleted items back (Demers §2.1).
  tolerance.max_outage = config.certificate_active + config.certificate_dormant;
  tolerance.max_clock_jump = 300_ms;                  // certificates expire by the wall clock, so clocks must roughly agree
  if (config.anti_entropy == Exchange::none) return;  // nothing would repair what weaker rumours miss
  tolerance.vary("anti_entropy", {"push", "pull", "push-pull"});
  tolerance.vary_count("k", {1, 2, 4});
  tolerance.vary("loss", {"counter", "coin"});
  for (const char* setting : {"feedback", "counter_reset", "direct_mail", "redistribute"}) tolerance.vary(setting, {true, false});
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("gossip", "Gossip: copies of a database that tell each other updates at random");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"anti_entropy", "if two sites differ: push sends newer items, pull asks for them, push-pull: both; none: no comparison"},
      {"anti_entropy_interval", "how often each site compares its data with a random other site"},
      {"rumours", "whether sites tell each other about new updates"},
      {"rumour_interval", "how often a site with rumours tells them to one random other site (a cycle)"},
      {"feedback", "whether k counts only the sites that knew the rumour already; false: it counts every site (blind)"},
      {"loss",
       "when a site stops telling a rumour. counter: after k sites that count; coin: after each of them with probability 1/k"},
      {"k", "how long a site tells a rumour; see loss"},
      {"judged", "when it is decided whether a site knew the rumour: on-arrival; or at-cycle-start, as in the paper's tables"},
      {"counter_reset", "whether the counter returns to 0 when a site did not know the rumour"},
      {"direct_mail", "whether a site sends its clients' updates to all others at once"},
      {"redistribute", "whether an update that came by anti-entropy becomes a rumour again"},
      {"stagger", "whether sites begin their cycles at random moments; false: all at the same time"},
      {"certificate_active", "how long every site keeps a death certificate and passes it on (the paper's tau 1)"},
      {"certificate_dormant", "how much longer its retention sites keep it, without passing it on (tau 2)"},
      {"retention_sites", "number of retention sites of a death certificate (r)"},
      {"collect_interval", "how often a site looks for death certificates whose time is over"},
  });
  s.clients<kv::Client>();
  add_claims(s);
  add_measures(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::gossip
