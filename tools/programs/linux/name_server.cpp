#ifdef __x86_64__

#include "tools/programs/linux/name_server.hpp"

#include <arpa/inet.h>
#include <resolv.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <sstream>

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

std::vector<in_addr> addresses_of(const char* name, const std::string& hosts) {
  const auto is_name = [&](const std::string& word) { return strcasecmp(word.c_str(), name) == 0; };
  std::vector<in_addr> addresses;
  std::istringstream lines(hosts);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream stream(line);
    const std::vector<std::string> words(std::istream_iterator<std::string>(stream), {});
    in_addr address{};
    if (std::ranges::any_of(words, is_name) && inet_pton(AF_INET, words.front().c_str(), &address) == 1)
      addresses.push_back(address);
  }
  return addresses;
}

}  // namespace

std::optional<std::string> answer_dns_query(std::string_view query, const std::string& hosts, Findings& findings) {
  if (query.size() <= NS_HFIXEDSZ) return std::nullopt;
  const auto* const start = reinterpret_cast<const unsigned char*>(query.data());
  std::array<char, NS_MAXDNAME> name{};
  // Not dn_expand(), whose symbol in glibc 2.28 later versions cannot link.
  const int name_bytes = ns_name_uncompress(start, start + query.size(), start + NS_HFIXEDSZ, name.data(), name.size());
  if (name_bytes < 0) return std::nullopt;
  const std::string_view question = query.substr(NS_HFIXEDSZ, static_cast<std::size_t>(name_bytes) + NS_QFIXEDSZ);

  std::vector<in_addr> addresses = addresses_of(name.data(), hosts);
  const std::size_t code = addresses.empty() ? ns_r_nxdomain : ns_r_noerror;
  if (!question.ends_with(words_of({ns_t_a, ns_c_in}))) {
    addresses.clear();
  } else if (addresses.empty()) {
    findings.note_missing(std::string("the host name ") + name.data());
  }
  std::string answer(query.substr(0, NS_INT16SZ));
  answer += words_of({kResponse | code, 1, addresses.size(), 0, 0});
  answer += question;
  for (const in_addr& address : addresses) {
    answer += words_of({kNameOfQuestion, ns_t_a, ns_c_in, 0, kTimeToLive, NS_INADDRSZ});
    answer += bytes_of(address);
  }
  return answer;
}

}  // namespace sim::kernel

#endif
