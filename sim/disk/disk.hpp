// Disk: the data that a node keeps through a crash: saved states, logs of records, and raw files.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/compiled_once.hpp"
#include "sim/core/payload.hpp"
#include "sim/disk/durable_log.hpp"
#include "sim/disk/file.hpp"

namespace sim {

/// A copyable disk. Writes are numbered over the whole disk, and sync(n) makes all writes up to n durable. The engine decides
/// when to sync, and how long it takes. In a crash, objects (slots, logs, files) fail independently of each other, like files of
/// one file system.
class Disk {
 public:
  Disk();
  SIM_DECLARE_COPIES(Disk)

  /// Replaces the whole content of a slot. It writes a new copy and renames it, so a crash leaves either the old or the new
  /// value.
  void save(std::string_view slot, Payload value);
  /// The content of a slot, durable or not. Empty if nothing was saved.
  Payload saved(std::string_view slot) const;
  /// The same two for the slot of a type, which has name_for() it.
  void save(Payload value);
  Payload saved(const PayloadType& type) const;
  /// The name of what this disk keeps for a type: "Request". Other types of that name get "Request#2" and so on, in the order in
  /// which they first ask.
  std::string name_for(const PayloadType& type);

  /// The log of that name. The first use creates it, empty. Each log has one record type; another type is a bug and asserts.
  template <Hashable T>
  DurableLog<T> log(std::string_view name) {
    const NamedLog* log = find_log(name);
    if (log == nullptr) log = add_log(name, &detail::kRecordType<T>, std::unique_ptr<LogStore>(new TypedLog<T>()));
    assert(log->type == &detail::kRecordType<T>);
    return DurableLog<T>(static_cast<TypedLog<T>&>(*log->store), written_);
  }
  /// The records of a log, for claims and tools. nullptr if there is no log of that name and type.
  template <Hashable T>
  const CowLog<T>* records(std::string_view name) const {
    const NamedLog* log = find_log(name);
    if (log == nullptr || log->type != &detail::kRecordType<T>) return nullptr;
    return &static_cast<const TypedLog<T>&>(*log->store).records();
  }

  /// Raw files: write at an offset, append, read. A missing file reads as empty.
  void write(std::string_view file, std::uint64_t offset, std::string_view bytes);
  void append(std::string_view file, std::string_view bytes);
  std::string read(std::string_view file, std::uint64_t offset, std::uint64_t count) const;
  std::uint64_t size(std::string_view file) const;

  std::uint64_t written() const { return written_; }  ///< number of the newest write
  std::uint64_t synced() const { return synced_; }    ///< every write up to this number is durable
  void sync(std::uint64_t up_to);
  /// A sync that lies: it reports success, but nothing becomes durable until the next honest sync.
  void pretend_sync(std::uint64_t up_to) { synced_ = std::max(synced_, up_to); }

  /// Power loss. Each object's unsynced writes are lost, torn or kept; `draws` decides, which may be an Rng.
  void crash(CrashDraws draws);
  /// Destroys up to `count` random records in the logs, and as many random places in each file. Returns how many. A damaged
  /// record is detected when its log is opened again (DurableLog::first_damaged). For files, the protocol needs its own
  /// checksums. Slots have two copies, like superblocks, so a single fault never destroys one.
  enum class Damage : std::uint8_t { rot, sector, misdirected_write, misdirected_read };
  std::uint32_t destroy(Damage damage, Rng& rng, std::uint32_t count);
  /// A new, empty disk.
  void wipe();

  void hash(Digest& d) const;
  /// The content as one JSON object: {"slots":{...},"logs":{...},"files":{name: size}}. Call name_nodes() afterwards.
  void json(std::string& out) const;

 private:
  // Handlers and claims ask for names all the time, so this avoids a call of memcmp: a short name is two numbers, which may
  // overlap.
  [[gnu::always_inline]] static bool is_called(std::string_view known, std::string_view name) {
    if (known.size() != name.size()) return false;
    if (name.size() >= 4 && name.size() <= 8) return have_same_ends<std::uint32_t>(known, name);
    if (name.size() == 2 || name.size() == 3) return have_same_ends<std::uint16_t>(known, name);
    return known == name;
  }
  template <class Number>
  static bool have_same_ends(std::string_view a, std::string_view b) {
    const auto at = [](std::string_view text, std::size_t place) {
      Number number{};
      std::memcpy(&number, text.data() + place, sizeof number);
      return number;
    };
    const std::size_t last = a.size() - sizeof(Number);
    return at(a, 0) == at(b, 0) && at(a, last) == at(b, last);
  }
  struct NamedValue {
    std::string name;
    Payload value;
    std::vector<std::pair<std::uint64_t, Payload>> unsynced;  // (number of a write, the value before it), oldest first
  };
  struct NamedLog {
    std::string name;
    const void* type;  // identifies the type of its records within this program
    std::unique_ptr<LogStore> store;
  };
  struct NamedFile {
    std::string name;
    File file;
  };

  // Inline, because the name is mostly a literal: then the comparison needs no branches for its length.
  [[gnu::always_inline]] const NamedLog* find_log(std::string_view name) const {
    for (const NamedLog& log : logs_) {
      if (is_called(log.name, name)) return &log;
    }
    return nullptr;
  }
  const NamedLog* add_log(std::string_view name, const void* type, std::unique_ptr<LogStore> store);
  const File* find_file(std::string_view name) const;
  std::size_t earlier_namesakes(const PayloadType& type) const;
  std::size_t enter(const PayloadType& type);

  std::uint64_t written_ = 0;  // these two are first, because the engine reads them after every event
  std::uint64_t synced_ = 0;
  std::vector<NamedValue> slots_;
  std::vector<NamedLog> logs_;
  std::vector<NamedFile> files_;
  std::vector<const PayloadType*> types_;  // that have a name here, oldest first
};

}  // namespace sim
