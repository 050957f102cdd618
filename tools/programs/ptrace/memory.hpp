// The memory of a traced process, with types.
#pragma once

#include <sys/types.h>
#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sim::kernel {

/// Thrown while a system call is handled: the call fails with this errno.
struct SyscallError {
  int number;
};

[[noreturn]] void fail_with(int error);

/// An address in a traced process.
template <class T>
struct Ptr {
  std::uint64_t address = 0;

  explicit operator bool() const { return address != 0; }
  Ptr operator+(std::size_t count) const { return {address + count * sizeof(T)}; }
  /// What lies `offset` bytes behind this address.
  template <class Other>
  Ptr<Other> as(std::size_t offset = 0) const {
    return {address + offset};
  }
};

/// For a pointer in a struct that was read from the process.
template <class T>
Ptr<T> remote(const void* pointer) {
  return {reinterpret_cast<std::uintptr_t>(pointer)};
}

/// Functions without `try` fail with EFAULT.
class Memory {
 public:
  explicit Memory(pid_t tid) : tid_(tid) {}

  bool try_read(Ptr<char> from, void* to, std::size_t size) const;
  bool try_write(Ptr<char> to, const void* from, std::size_t size) const;
  /// Many at once, which is faster. Nothing: that one is not mapped.
  std::vector<std::optional<std::uint32_t>> try_read_words(std::span<const Ptr<std::uint32_t>> addresses) const;
  /// What cannot be read is zero.
  std::string read_code(std::uint64_t address, std::size_t size) const;
  /// Also where the process itself may not write. Its thread must be stopped.
  bool try_write_code(std::uint64_t address, std::string_view bytes) const;

  template <class T>
  T read(Ptr<T> from) const {
    T value;
    require(try_read({from.address}, &value, sizeof value));
    return value;
  }
  template <class T>
  std::vector<T> read_array(Ptr<T> from, std::size_t count) const {
    std::vector<T> values(count);
    require(try_read({from.address}, values.data(), count * sizeof(T)));
    return values;
  }
  std::string read_bytes(Ptr<char> from, std::size_t size) const;
  /// A C string. It fails with ENAMETOOLONG beyond PATH_MAX.
  std::string read_path(Ptr<char> from) const;

  template <class T>
  void write(Ptr<T> to, const std::type_identity_t<T>& value) const {
    require(try_write({to.address}, &value, sizeof value));
  }
  /// For a result that the caller may decline with a null pointer.
  template <class T>
  void write_optional(Ptr<T> to, const std::type_identity_t<T>& value) const {
    if (to) write(to, value);
  }
  template <class T>
  void write_array(Ptr<T> to, const std::vector<T>& values) const {
    require(try_write({to.address}, values.data(), values.size() * sizeof(T)));
  }
  void write_bytes(Ptr<char> to, std::string_view bytes) const { require(try_write(to, bytes.data(), bytes.size())); }

 private:
  static void require(bool is_mapped);

  pid_t tid_;
};

/// The buffers of one read or write, as one row of bytes.
class Buffers {
 public:
  Buffers(Memory memory, Ptr<char> buffer, std::size_t size);
  Buffers(Memory memory, Ptr<iovec> parts, std::size_t count);

  std::size_t size() const { return size_; }
  /// At most `size` bytes from `offset` on.
  std::string gather(std::size_t offset, std::size_t size) const;
  /// Returns how many of the bytes had room.
  std::size_t scatter(std::size_t offset, std::string_view bytes) const;

 private:
  struct Part {
    Ptr<char> start;
    std::size_t size;
  };
  void add(Part part);
  std::vector<Part> slice(std::size_t offset, std::size_t size) const;

  Memory memory_;
  std::vector<Part> parts_;
  std::size_t size_ = 0;
};

template <class T>
std::string_view bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

}  // namespace sim::kernel
