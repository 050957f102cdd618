// Payload: an immutable, shared, described value of any type. It holds messages, timers and saved states.
#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "sim/core/corrupt.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/pool.hpp"

namespace sim {

class Payload;

/// The function that hashes the values of one type. Its second argument may be left out.
class DigestFunction {
 public:
  using Pointer = std::uint64_t (*)(const void* value, Namesakes* namesakes);

  constexpr DigestFunction(Pointer pointer = nullptr) : pointer_(pointer) {}  // NOLINT(google-explicit-constructor)
  constexpr operator Pointer() const { return pointer_; }                     // NOLINT(google-explicit-constructor)
  std::uint64_t operator()(const void* value, Namesakes* namesakes = nullptr) const { return pointer_(value, namesakes); }

 private:
  Pointer pointer_;
};

/// The engine's facts about a payload type. There is one constant per type, and its address identifies the type within one
/// program.
struct PayloadType {
  std::string_view name;
  std::uint64_t name_digest;
  std::size_t block_size;              ///< bytes of header and value
  void (*destroy)(const void* value);  ///< nullptr: the value needs no destructor
  DigestFunction digest;
  bool (*equal)(const void* a, const void* b);
  void (*json)(std::string& out, const void* value);
  Payload (*corrupted)(Corruption& c, const void* value);     ///< a copy in which `c` may flip a bit; nullptr: there is no text
  std::uint64_t (*wire_bytes)(const void* value) = nullptr;   ///< if the type has this member: its size on a link with a bandwidth
  std::string_view (*shown_as)(const void* value) = nullptr;  ///< if the type has this member: its name in traces
};

/// A digest knows a type by its short name, which is the same on every compiler. So `reads::Request{1}` and `writes::Request{1}`,
/// or `Phase<1>{}` and `Phase<2>{}`, have one digest. Whoever takes equal digests for equal values must number such types.
class Namesakes {
 public:
  Namesakes() = default;
  virtual ~Namesakes() = default;
  /// A number that no other type of that name has. 0 leaves the digests of its values as they are.
  virtual std::uint64_t number_of(const PayloadType& type) = 0;

 protected:
  Namesakes(const Namesakes&) = default;
  Namesakes& operator=(const Namesakes&) = default;
};

namespace detail {

struct PayloadHeader {
  const PayloadType* type = nullptr;
  mutable std::uint64_t digest = 0;  // 0: not yet computed
  Pool* pool = nullptr;              // nullptr: a value of an empty type; it is never allocated or freed
  mutable std::uint64_t owners = 1;
};
constexpr std::size_t kPayloadHeader = 32;
static_assert(sizeof(PayloadHeader) <= kPayloadHeader);

template <class T>
Payload corrupted_copy(Corruption& c, const void* value);

template <class T>
void destroy_value(const void* value) {
  static_cast<const T*>(value)->~T();
}

template <class T>
std::uint64_t digest_value(const void* value, Namesakes* namesakes) {
  Digest d = Digest::with(namesakes);
  hash_into(d, *static_cast<const T*>(value));
  return d.value();
}

template <class T>
bool equal_values(const void* a, const void* b) {
  return *static_cast<const T*>(a) == *static_cast<const T*>(b);
}

template <class T>
constexpr PayloadType describe_payload() {
  PayloadType out{.name = T::type_name(),
                  .name_digest = digest_of_text(T::type_name()),
                  .block_size = kPayloadHeader + sizeof(T),
                  .destroy = nullptr,
                  .digest = digest_value<T>,
                  .equal = equal_values<T>,
                  .json = json_field<T>,
                  .corrupted = nullptr};
  if constexpr (!std::is_trivially_destructible_v<T>) out.destroy = destroy_value<T>;
  if constexpr (!std::is_trivially_copyable_v<T>) out.corrupted = corrupted_copy<T>;
  if constexpr (requires(const T& it) { it.wire_bytes(); })
    out.wire_bytes = [](const void* value) -> std::uint64_t { return static_cast<const T*>(value)->wire_bytes(); };
  if constexpr (!std::is_empty_v<T> && requires(const T& it) { it.shown_as(); })
    out.shown_as = [](const void* value) -> std::string_view { return static_cast<const T*>(value)->shown_as(); };
  return out;
}

}  // namespace detail

template <Described T>
inline constexpr PayloadType kPayloadType = detail::describe_payload<T>();

namespace detail {
template <Described T>
inline constinit const PayloadHeader kEmptyPayload{&kPayloadType<T>, digest_of(T{}), nullptr, 1};  // no digest is 0
template <class T>
inline constexpr T kEmptyValue{};
}  // namespace detail

/// A handle; copies share the value. The digest is computed at most once. A payload belongs to one thread, like its world.
class Payload {
 public:
  Payload() = default;

  /// Wraps a value. A type without fields needs no memory; any other type takes one block of the pool.
  template <class T>
  static Payload of(Pool& pool, T value) {
    return make<true>(pool, std::move(value));
  }
  /// The same for what a node saves or tells: it is often large, and seldom hashed. So its digest is computed when somebody asks
  /// for it.
  template <class T>
  static Payload unhashed(Pool& pool, T value) {
    return make<false>(pool, std::move(value));
  }

  Payload(const Payload& other) : held_(other.held_) {
    if (held_ != nullptr && held_->pool != nullptr) ++held_->owners;
  }
  Payload(Payload&& other) noexcept : held_(std::exchange(other.held_, nullptr)) {}
  Payload& operator=(const Payload& other) {
    Payload copy(other);
    std::swap(held_, copy.held_);
    return *this;
  }
  Payload& operator=(Payload&& other) noexcept {
    std::swap(held_, other.held_);
    return *this;
  }
  ~Payload() {
    if (held_ != nullptr && held_->pool != nullptr && --held_->owners == 0) destroy();
  }

  explicit operator bool() const { return held_ != nullptr; }
  const PayloadType& type() const { return *held_->type; }
  /// The name of its type, or the one that the value gives itself.
  std::string_view name() const { return held_->type->shown_as == nullptr ? held_->type->name : held_->type->shown_as(value()); }
  /// The size that the value states for itself, if `type().wire_bytes` is set.
  std::uint64_t wire_bytes() const { return held_->type->wire_bytes(value()); }
  std::uint64_t digest() const {
    if (held_ == nullptr) return 0;
    return held_->digest != 0 ? held_->digest : hash_now();
  }
  /// The same, but it differs between types with one name, also in payloads within this one. nullptr: it does not.
  std::uint64_t digest(Namesakes* namesakes) const { return namesakes == nullptr ? digest() : exact_digest(*namesakes); }

  /// Loads it into the cache before it is needed. It must be inlined: g++ drops a call without side effects.
  [[gnu::always_inline]] void fetch() const { __builtin_prefetch(held_); }

  /// The value if its type is T, else nullptr.
  template <Described T>
  const T* as() const {
    if (held_ == nullptr || held_->type != &kPayloadType<T>) return nullptr;
    if constexpr (std::is_empty_v<T>) {
      return &detail::kEmptyValue<T>;
    } else {
      return std::launder(static_cast<const T*>(value()));
    }
  }

  /// Appends the value as JSON. Call name_nodes() afterwards to put in the names of nodes.
  void json(std::string& out) const {
    if (held_ == nullptr) {
      out += "null";
    } else if (held_->pool == nullptr) {
      out += "{}";
    } else {
      held_->type->json(out, value());
    }
  }

  /// Counts the bits of all texts in this payload. If `c.wet` is set, replaces the payload by a copy with one flipped bit.
  friend void corrupt_in(Corruption& c, Payload& payload) {
    if (payload.held_ == nullptr || payload.held_->pool == nullptr || payload.held_->type->corrupted == nullptr) return;
    Payload copy = payload.held_->type->corrupted(c, payload.value());
    if (c.wet) payload = std::move(copy);
  }

  /// Same type and equal fields.
  friend bool operator==(const Payload& a, const Payload& b) {
    if (a.held_ == b.held_) return true;
    if (a.held_ == nullptr || b.held_ == nullptr || a.held_->type != b.held_->type || a.digest() != b.digest()) return false;
    return a.held_->type->equal(a.value(), b.value());
  }

 private:
  explicit Payload(const detail::PayloadHeader* held) : held_(held) {}
  template <bool kHashed, class T>
  static Payload make(Pool& pool, T&& value) {
    static_assert(Described<T>, "a message, a timer and whatever is saved or told needs SIM_DESCRIBE(Type, field, ...)");
    static_assert(alignof(T) <= 16);
    if constexpr (std::is_empty_v<T>) {
      return Payload(&detail::kEmptyPayload<T>);
    } else {
      const std::uint64_t digest = kHashed ? digest_of(value) : 0;
      void* block = pool.allocate(kPayloadType<T>.block_size);
      auto* header = new (block) detail::PayloadHeader{&kPayloadType<T>, digest, &pool, 1};
      new (static_cast<std::byte*>(block) + detail::kPayloadHeader) T(std::forward<T>(value));
      return Payload(header);
    }
  }
  const void* value() const { return static_cast<const std::byte*>(static_cast<const void*>(held_)) + detail::kPayloadHeader; }
  [[gnu::noinline, gnu::cold]] std::uint64_t hash_now() const { return held_->digest = held_->type->digest(value(), nullptr); }
  [[gnu::noinline, gnu::cold]] std::uint64_t exact_digest(Namesakes& namesakes) const {
    if (held_ == nullptr) return 0;
    const std::uint64_t content = held_->pool == nullptr ? held_->digest : held_->type->digest(value(), &namesakes);
    const std::uint64_t number = namesakes.number_of(*held_->type);
    if (number == 0) return content;
    Digest d(number);
    d.add(content);
    return d.value();
  }
  // Kept out of the destructor, because that is inlined everywhere.
  [[gnu::noinline]] void destroy() {
    if (held_->type->destroy != nullptr) held_->type->destroy(value());
    held_->pool->deallocate(const_cast<detail::PayloadHeader*>(held_), held_->type->block_size);
  }

  const detail::PayloadHeader* held_ = nullptr;
};

namespace detail {
template <class T>
Payload corrupted_copy(Corruption& c, const void* value) {
  T copy = *static_cast<const T*>(value);
  corrupt_in(c, copy);
  return c.wet ? Payload::of(*c.pool, std::move(copy)) : Payload();
}
}  // namespace detail

inline void hash_into(Digest& d, const Payload& p) { d.add(p.digest(d.namesakes())); }
inline void json_into(std::string& out, const Payload& p) { p.json(out); }

}  // namespace sim
