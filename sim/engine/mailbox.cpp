#include "sim/engine/mailbox.hpp"

#include <algorithm>
#include <cassert>

#include "sim/engine/stage.hpp"

namespace sim {

struct Mailbox::Letter {
  std::shared_ptr<Letter> before;
  std::string bytes;

  ~Letter() {  // without recursion
    while (before && before.use_count() == 1) before = std::shared_ptr<Letter>(std::move(before->before));
  }
};

void Mailbox::add(std::string bytes) {
  auto letter = std::make_shared<Letter>();
  letter->before = std::move(last_);
  letter->bytes = std::move(bytes);
  last_ = std::move(letter);
  ++size_;
}

std::vector<std::string_view> Mailbox::after(std::uint64_t count) const {
  std::vector<std::string_view> letters;
  for (const Letter* letter = last_.get(); count + letters.size() < size_; letter = letter->before.get()) {
    assert(letter != nullptr);
    letters.emplace_back(letter->bytes);
  }
  std::reverse(letters.begin(), letters.end());
  return letters;
}

void post(Stage& stage, const Mail& mail) {
  for (const NodeId id : mail.to) {
    Disk& disk = stage.topology.change(id).disk;
    const Payload saved = disk.saved(kPayloadType<Mailbox>);
    Mailbox mailbox = saved ? *saved.as<Mailbox>() : Mailbox();
    if (mail.letters_done != nullptr && mail.letters_done(disk) >= mailbox.size()) mailbox.forget();
    mailbox.add(mail.bytes);
    disk.save(Payload::unhashed(*stage.pool, std::move(mailbox)));
    disk.sync(disk.written());  // it is no write of the node, so nothing waits for it
  }
}

}  // namespace sim
