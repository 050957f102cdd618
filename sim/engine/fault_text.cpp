#include "sim/engine/fault_text.hpp"

#include <algorithm>

#include "sim/engine/pattern.hpp"

namespace sim {

namespace {

void add(std::string& out, bool wanted, std::string_view what, const std::string& value) {
  if (!wanted) return;
  out += out.back() == ':' ? " " : ", ";
  out += what;
  out += value;
}

std::string link_text(const Fault& fault, const std::string& subject) {
  std::string out = subject + ":";
  add(out, fault.loss > Ratio{}, "loss +", to_text(fault.loss));
  add(out, fault.burst > Duration{}, "in bursts of ", to_text(fault.burst));
  add(out, fault.duplicate > Ratio{}, "duplicates +", to_text(fault.duplicate));
  add(out, fault.corrupt > Ratio{}, "corruption +", to_text(fault.corrupt));
  add(out, fault.delay > Duration{}, "delay +", to_text(fault.delay));
  add(out, fault.jitter > Duration{}, "jitter +", to_text(fault.jitter));
  add(out, fault.bandwidth > 0, "at most ", std::to_string(fault.bandwidth) + " bytes/s");
  return out;
}

std::string disk_text(const Fault& fault, const std::string& who, bool ends) {
  switch (fault.effect) {
    case DiskEffect::slow:
      return ends ? "disk of " + who + " is fast again" : "disk of " + who + " +" + to_text(fault.delay) + " a sync";
    case DiskEffect::stall: return "disk of " + who + (ends ? " goes on" : " stalls");
    case DiskEffect::full: return "disk of " + who + (ends ? " has room again" : " is full");
    case DiskEffect::lie: return "disk of " + who + (ends ? " is honest again" : " lies about syncs");
    case DiskEffect::rot: return "disk of " + who + " rots";
    case DiskEffect::sector: return "disk of " + who + " loses a sector";
    case DiskEffect::misdirected_write: return "disk of " + who + " misdirects a write";
    case DiskEffect::misdirected_read: return "disk of " + who + " misdirects reads";
    case DiskEffect::eio: return "disk of " + who + (ends ? " works again" : " fails syncs with EIO");
  }
  return {};
}

std::string clock_text(const Fault& fault, const std::string& who, bool ends) {
  std::string out = "clock of " + who;
  if (fault.clock_offset != Duration{}) out += (ends ? " jumps back by " : " jumps by ") + to_text(fault.clock_offset);
  if (fault.drift_per_billion != 0) {
    if (fault.clock_offset != Duration{}) out += " and";
    out += (ends ? " no longer drifts by " : " drifts by ") + std::to_string(fault.drift_per_billion / 1000) + "ppm";
  }
  return out;
}

std::string crash_text(const Fault& fault, const std::string& who, const Step& step) {
  if (step.fault_ends) return "restart " + who;
  if (step.fault_strikes) return "crash in the middle of a save of " + who;
  if (fault.in_save) return "the next save of " + who + " shall be its last";
  return "crash " + who + (fault.wipe ? ", disk lost" : "");
}

// The names of all nodes that were hit. A server's own processes follow it, and are only counted.
std::string names_text(const std::vector<NodeId>& hit, const Directory& directory) {
  std::string out;
  std::string_view server;
  std::size_t processes = 1;
  const auto close = [&] {
    if (processes > 1) out += " (" + std::to_string(processes) + " processes)";
    processes = 1;
  };
  for (const NodeId id : hit) {
    const std::string& name = directory.node_names[index(id)];
    if (!server.empty() && name.size() > server.size() && name.starts_with(server) && name[server.size()] == '/') {
      ++processes;
      continue;
    }
    close();
    if (!out.empty()) out += ' ';
    out += name;
    server = name;
  }
  close();
  return out;
}

// The second side of a fault of links. Empty if the fault does not name one, or if it is simply everybody else.
std::string others_text(const InjectedFault& planned, const Directory& directory) {
  const std::string& role = planned.fault.others.role;
  std::vector<NodeId> others = planned.others;
  if (!role.empty()) return others.empty() ? "no " + role : names_text(others, directory) + " (" + role + ")";
  const auto is_hit = [&](NodeId id) { return std::find(planned.hit.begin(), planned.hit.end(), id) != planned.hit.end(); };
  if (!std::all_of(others.begin(), others.end(), is_hit)) std::erase_if(others, is_hit);  // no node is cut off from itself
  const bool all = others.size() > 1 && others.size() + planned.hit.size() == directory.node_names.size();
  return all ? "" : names_text(others, directory);
}

std::string replace_text(const std::vector<NodeId>& hit, const Directory& directory) {
  std::string out = "replace";
  for (std::size_t i = 0; i < hit.size(); ++i)
    out.append(i % 2 == 1 ? " by " : i == 0 ? " " : ", ").append(directory.node_names[index(hit[i])]);
  return out;
}

std::string filter_action(const Fault& fault, const PayloadPattern& only) {
  const std::string messages = (only.count == 0 ? "each " : std::to_string(only.count) + " ") + pattern_text(only);
  if (fault.kind == FaultKind::link) return "link faults for " + messages;
  return (fault.kind == FaultKind::clog ? "hold " : "lose ") + messages;
}

// A fault of links that hits only some messages.
std::string filter_text(const Fault& fault, const PayloadPattern& only, const std::string& links, bool ends) {
  if (ends) return (fault.kind == FaultKind::clog ? "release each " : "pass each ") + pattern_text(only) + " " + links;
  const std::string subject = filter_action(fault, only) + " " + links + skip_text(only);
  return fault.kind == FaultKind::link ? link_text(fault, subject) : subject;
}

// A partition, a clog or bad links. `who` is the first side.
std::string network_text(const Fault& fault, const std::string& who, const std::string& others, bool ends) {
  const std::string both = fault.both_ways ? "between " + who + " and " + others : "from " + who + " to " + others;
  if (fault.only) {
    const std::string one_side = (fault.both_ways ? "from or to " : "from ") + who;
    return filter_text(fault, *fault.only, others.empty() ? one_side : both, ends);
  }
  if (fault.kind == FaultKind::link) {
    const std::string links = others.empty() ? "at " + who : both;
    return ends ? "link faults end " + links : link_text(fault, "link faults " + links);
  }
  const bool cut = fault.kind == FaultKind::partition;
  if (ends) return (cut ? "heal " : "unclog ") + (others.empty() ? who : both);
  if (fault.ring) return "each sees its neighbours only: " + who;
  if (others.empty()) return std::string(cut ? "cut off" : "clog") + (fault.both_ways ? " " : ", outgoing only, ") + who;
  if (!cut) return "clog " + both;
  return fault.both_ways ? "cut off " + who + " from " + others : "cut off, outgoing only, " + who + " to " + others;
}

std::string transfer_text(const InjectedFault& planned, const std::string& who, const Directory& directory) {
  const std::string out = "ask " + who + " to hand over";
  return planned.others.empty() ? out : out + " to " + names_text(planned.others, directory);
}

// A trap shows only when it strikes, and when its nodes come back.
std::string trap_text(const InjectedFault& planned, const std::string& who, const Directory& directory, const Step& step) {
  if (!planned.struck_in) return {};
  const Fault& fault = planned.fault;
  if (step.fault_ends) return fault.halts_at_call() ? "restart " + who : "";
  std::string out = enum_name(fault.kind) + " " + who;
  if (planned.hit.size() > 1) out += ", with " + name_for(directory, *planned.struck_in);
  return out + " " + planned.struck_at + (fault.wipe ? ", disk lost" : "");
}

bool names_event(const Fault& fault) { return takes_event(fault.kind) && fault.only; }

bool lacks_successor(const InjectedFault& planned) {
  return planned.fault.kind == FaultKind::transfer && !planned.fault.others.empty() && planned.others.empty();
}

// `hit`: the nodes to name.
std::string effect_text(const InjectedFault& planned, const std::vector<NodeId>& hit, const Directory& directory,
                        const Step& step) {
  const Fault& fault = planned.fault;
  const bool ends = step.fault_ends;
  std::string who = names_text(hit, directory);
  if (who.empty() && fault.kind != FaultKind::heal) {
    if (names_event(fault)) return enum_name(fault.kind) + ": no " + pattern_text(*fault.only, "event") + " is pending";
    if (lacks_successor(planned)) return "transfer: nobody to hand over to";
    const std::string whom = fault.target.role.empty() || !planned.absent.empty() ? "nobody" : "no " + fault.target.role;
    return ends ? "" : enum_name(fault.kind) + ": " + whom + " to hit";
  }
  if (!fault.target.role.empty()) who += " (" + fault.target.role + ")";
  if (fault.trap) return trap_text(planned, who, directory, step);
  switch (fault.kind) {
    case FaultKind::crash: return crash_text(fault, who, step);
    case FaultKind::kill: return (ends ? "restart " : "kill ") + who;
    case FaultKind::stop: return (ends ? "start " : "stop ") + who;
    case FaultKind::upgrade:
      if (ends) return "start " + who;
      return "upgrade " + who + (planned.version->name.empty() ? "" : ": " + planned.version->name);
    case FaultKind::spawn: return ends ? "" : "start " + who;
    case FaultKind::retire: return "retire " + who;
    case FaultKind::replace: return replace_text(planned.hit, directory);
    case FaultKind::transfer: return transfer_text(planned, who, directory);
    case FaultKind::pause: return (ends ? "resume " : "pause ") + who;
    case FaultKind::slow: return ends ? who + " is fast again" : who + " is slow, " + to_text(fault.delay) + " an event";
    case FaultKind::partition:
    case FaultKind::clog:
    case FaultKind::link: return network_text(fault, who, others_text(planned, directory), ends);
    case FaultKind::disk: return disk_text(fault, who, ends);
    case FaultKind::clock: return clock_text(fault, who, ends);
    case FaultKind::restart: return "restart " + who;
    case FaultKind::resume: return "resume " + who;
    case FaultKind::twin: return (ends ? "end the twin of " : "start a twin of ") + who;
    case FaultKind::heal: return "heal all";
    case FaultKind::core: return "all is well again at and between " + who;
    case FaultKind::segment: return who + (ends ? " reads whole writes again" : " reads one TCP segment at a time");
    case FaultKind::fire: return fault_action(planned) + " at " + who;
    case FaultKind::deliver:
    case FaultKind::drop: {
      const std::string sender = planned.others.empty() ? "" : " from " + names_text(planned.others, directory);
      return enum_name(fault.kind) + " " + planned.taken + sender + " to " + who;
    }
    case FaultKind::preempt:
    case FaultKind::reset: break;
  }
  return {};
}

std::string outlasted_end_text(const InjectedFault& planned, const Directory& directory, const Step& step) {
  std::vector<NodeId> recovered = planned.hit;
  std::erase_if(recovered, [&](NodeId id) { return std::ranges::contains(planned.outlasting, id); });
  const std::string kind = enum_name(planned.fault.kind);
  const Hold how = hold_of(planned.fault.kind);
  const char* const state = how == Hold::down ? "down" : how == Hold::paused ? "paused" : "twinned";
  return (recovered.empty() ? "the " + kind + " ends" : effect_text(planned, recovered, directory, step)) + ", but " +
         names_text(planned.outlasting, directory) + (planned.outlasting.size() == 1 ? " stays " : " stay ") + state;
}

}  // namespace

std::string fault_text(const InjectedFault& planned, const Directory& directory, const Step& step) {
  if (step.fault_ends && !planned.outlasting.empty()) return outlasted_end_text(planned, directory, step);
  std::string out = effect_text(planned, planned.hit, directory, step);
  const bool starts = step.fault_ends || planned.fault.kind == FaultKind::restart;
  if (planned.fault.new_address && starts && !planned.hit.empty() && !out.empty()) out += " at another address";
  const std::optional<Cue>& cue = planned.fault.cue;
  if (cue && planned.cued_by && !out.empty() && !step.fault_ends) {
    out += cue->after == Duration{} ? ", as " : ", " + to_text(cue->after) + " after ";
    out += name_for(directory, *planned.cued_by) + " " + cue_text(*cue);
  }
  if (!cue && planned.cued_by && !step.fault_ends) out += ", as " + name_for(directory, *planned.cued_by) + " asks";
  if (planned.absent.empty() || step.fault_ends) return out;
  out += "; there is no";
  for (const NodeId id : planned.absent) out.append(" ").append(name_for(directory, id));
  return out;
}

std::string fault_action(const InjectedFault& planned) {
  const Fault& fault = planned.fault;
  if (planned.hit.empty()) return {};
  if (fault.kind == FaultKind::fire) return "fire " + planned.taken;
  return hits_links(fault.kind) && fault.only ? filter_action(fault, *fault.only) : "";
}

bool fault_missed(const InjectedFault& planned) {
  if (!planned.hit.empty() || planned.fault.kind == FaultKind::heal) return false;
  const bool has_reason = names_event(planned.fault) || lacks_successor(planned) || !planned.absent.empty();
  return !has_reason && !planned.cued_by;
}

}  // namespace sim
