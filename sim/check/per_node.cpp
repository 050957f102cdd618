#include "sim/check/per_node.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace sim::check::detail {

// The values of `other` for the nodes that it has, and new ones for the others.
NodeValues::NodeValues(const NodeValues& other, const ValueType& type, std::uint32_t first, std::uint32_t count)
    : bytes_(static_cast<std::byte*>(::operator new(count* type.size))), first_(first), count_(count), type_(&type) {
  for (std::uint32_t i = 0; i < count; ++i) {
    std::byte* to = bytes_ + i * type.size;
    const void* from = other.find(NodeId{first + i}, type.size);
    if (from == nullptr) {
      type.make(to);
    } else if (type.copy == nullptr) {
      std::memcpy(to, from, type.size);
    } else {
      type.copy(to, from);
    }
  }
}

NodeValues::NodeValues(const NodeValues& other) {
  if (other.type_ != nullptr) *this = NodeValues(other, *other.type_, other.first_, other.count_);
}

NodeValues::NodeValues(NodeValues&& other) noexcept { *this = std::move(other); }

NodeValues& NodeValues::operator=(const NodeValues& other) {
  if (this != &other) *this = NodeValues(other);
  return *this;
}

NodeValues& NodeValues::operator=(NodeValues&& other) noexcept {
  std::swap(bytes_, other.bytes_);
  std::swap(first_, other.first_);
  std::swap(count_, other.count_);
  std::swap(type_, other.type_);
  return *this;
}

NodeValues::~NodeValues() {
  for (std::uint32_t i = 0; i < count_ && type_->destroy != nullptr; ++i) type_->destroy(bytes_ + i * type_->size);
  ::operator delete(bytes_);
}

// It grows by at least a half, so that nodes that appear one by one cost little. A value that nobody has asked for yet is a T{}
// anyway.
void* NodeValues::add(NodeId id, const ValueType& type) {
  const std::uint32_t number = index(id);
  const std::uint32_t least = count_ + count_ / 2;
  if (count_ == 0) {
    *this = NodeValues(*this, type, number, 1);
  } else if (number >= first_) {
    *this = NodeValues(*this, type, first_, std::max(number + 1 - first_, least));
  } else {
    const std::uint32_t end = first_ + count_;
    const std::uint32_t first = std::min(number, end - std::min(end, least));
    *this = NodeValues(*this, type, first, end - first);
  }
  return find(id, type.size);
}

}  // namespace sim::check::detail
