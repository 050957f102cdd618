// Mail between nodes that share storage. It crosses no network, takes no time, is no event, and also reaches a node that is down.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim {

class Disk;
struct Stage;

/// For Ctx::tell. One that a node has saved is posted whenever that node goes down.
struct Mail {
  std::vector<NodeId> to{};
  std::string bytes{};
  /// How many letters the receiver with this disk will never read again. nullptr: none.
  std::uint64_t (*letters_done)(const Disk&) = nullptr;

  static constexpr std::string_view type_name() { return "Mail"; }
  static constexpr std::string_view field_list() { return "to, bytes"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(to, bytes);
  }
  friend bool operator==(const Mail&, const Mail&) = default;
};

/// For Ctx::saved: the mail that a node has got. A copy is cheap.
class Mailbox {
 public:
  void add(std::string bytes);
  /// Frees the letters so far. They still count.
  void forget() { last_.reset(); }
  std::uint64_t size() const { return size_; }
  /// Without the first `count`, which include all forgotten ones. The views last as long as this object.
  std::vector<std::string_view> after(std::uint64_t count) const;

  static constexpr std::string_view type_name() { return "Mailbox"; }
  static constexpr std::string_view field_list() { return "size"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(size_);
  }
  friend bool operator==(const Mailbox&, const Mailbox&) = default;

 private:
  struct Letter;

  std::shared_ptr<Letter> last_;
  std::uint64_t size_ = 0;
};

void post(Stage& stage, const Mail& mail);

}  // namespace sim
