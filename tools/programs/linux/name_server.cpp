#include "tools/programs/linux/name_server.hpp"

#include <arpa/inet.h>
#include <resolv.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <sstream>

#include "sim/core/ascii.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/ptrace/memory.hpp"

namespace sim::kernel {

namespace {

constexpr std::uint16_t kResponse = 0x8180;  // QR, RD and RA
constexpr std::uint16_t kNameOfQuestion = 0xc000 + NS_HFIXEDSZ;
constexpr std::uint16_t kTimeToLive = 600;  // Docker's

std::string words_of(std::initializer_list<std::size_t> words) {
  std::string bytes;
  for (const std::size_t word : words) bytes += bytes_of(htons(static_cast<std::uint16_t>(word)));
  return bytes;
}

/// What is known of a name.
struct Answer {
  bool exists = false;
  bool is_of_cluster = false;            ///< it exists at other times, or for other containers
  std::vector<std::string> addresses{};  ///< the data of its records of type A
  std::vector<std::string> pointers{};   ///< and of type PTR
};

Answer look_up_in_hosts(const char* name) {
  const auto is_name = [&](const std::string& word) { return strcasecmp(word.c_str(), name) == 0; };
  Answer answer;
  std::istringstream lines(read_text("/etc/hosts"));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream stream(line);
    const std::vector<std::string> words(std::istream_iterator<std::string>(stream), {});
    in_addr address{};
    if (std::ranges::any_of(words, is_name) && inet_pton(AF_INET, words.front().c_str(), &address) == 1)
      answer.addresses.emplace_back(bytes_of(address));
  }
  answer.exists = !answer.addresses.empty();
  return answer;
}

std::string reverse_name_of(std::uint32_t address) {
  std::string name;
  for (const unsigned shift : {0U, 8U, 16U, 24U}) name += std::to_string(address >> shift & 255U) + ".";
  return name + "in-addr.arpa";
}

std::string labels_of(const std::string& name) {
  std::array<unsigned char, NS_MAXCDNAME> labels{};
  const int size = ns_name_compress(name.c_str(), labels.data(), labels.size(), nullptr, nullptr);
  return size < 0 ? std::string(1, '\0') : std::string(labels.begin(), labels.begin() + size);
}

/// Docker shuffles the addresses of each answer.
Answer look_up_container(const std::string& name, const Attachment& attachment, Rng& rng) {
  Answer answer;
  for (const PointerRecord& pointer : attachment.pointers) {
    if (reverse_name_of(pointer.address) == name) answer.pointers.push_back(labels_of(pointer.name));
  }
  const auto record = std::ranges::find(attachment.names, name, &NameRecord::name);
  answer.is_of_cluster = record != attachment.names.end();
  for (const std::uint32_t address : answer.is_of_cluster ? record->addresses : std::vector<std::uint32_t>()) {
    answer.addresses.emplace_back(bytes_of(htonl(address)));
    std::swap(answer.addresses.back(), answer.addresses[rng.below(answer.addresses.size())]);
  }
  answer.exists = !answer.addresses.empty() || !answer.pointers.empty();
  return answer;
}

}  // namespace

std::optional<std::string> answer_dns_query(Kernel& kernel, std::string_view query) {
  if (query.size() <= NS_HFIXEDSZ) return std::nullopt;
  const auto* const start = reinterpret_cast<const unsigned char*>(query.data());
  std::array<char, NS_MAXDNAME> name{};
  // Not dn_expand(), whose symbol in glibc 2.28 later versions cannot link.
  const int name_bytes = ns_name_uncompress(start, start + query.size(), start + NS_HFIXEDSZ, name.data(), name.size());
  if (name_bytes < 0) return std::nullopt;
  const std::string_view question = query.substr(NS_HFIXEDSZ, static_cast<std::size_t>(name_bytes) + NS_QFIXEDSZ);

  const Answer known = kernel.settings.docker ? look_up_container(ascii::to_lower(name.data()),
                                                                  kernel.host->network.sockets.attachment(), kernel.entropy)
                                              : look_up_in_hosts(name.data());
  const bool asks_for_address = question.ends_with(words_of({ns_t_a, ns_c_in}));
  const bool asks_for_name = question.ends_with(words_of({ns_t_ptr, ns_c_in}));
  if (asks_for_address && !known.exists && !known.is_of_cluster)
    kernel.findings.note_missing(std::string(kMissingName) + name.data());
  std::vector<std::string> records;
  if (asks_for_address) records = known.addresses;
  if (asks_for_name) records = known.pointers;

  const std::size_t code = known.exists ? ns_r_noerror : ns_r_nxdomain;
  std::string answer(query.substr(0, NS_INT16SZ));
  answer += words_of({kResponse | code, 1, records.size(), 0, 0});
  answer += question;
  for (const std::string& data : records) {
    answer += words_of({kNameOfQuestion, asks_for_name ? ns_t_ptr : ns_t_a, ns_c_in, 0, kTimeToLive, data.size()});
    answer += data;
  }
  return answer;
}

}  // namespace sim::kernel
