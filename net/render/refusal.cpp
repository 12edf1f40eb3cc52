#include "net/render/refusal.hpp"

#include <array>
#include <string_view>

namespace net {
namespace {

struct Phrase {
  std::string_view text;
  RefusalKind kind;
};
// The first that is there decides. tests/net/http makes the servers say them.
constexpr std::array kPhrases = {
    Phrase{"whoever shows no certificate and no access key", RefusalKind::unknown_caller},
    Phrase{"the servers want to know who asks", RefusalKind::unknown_caller},
    Phrase{"the access key that was shown is unknown", RefusalKind::unknown_caller},
    Phrase{" lacks the right to ", RefusalKind::no_right},
    Phrase{" has no right here", RefusalKind::no_right},
    Phrase{" is another account's", RefusalKind::no_right},
    Phrase{" answers that it has not acknowledged", RefusalKind::session_full},
    Phrase{"; try later", RefusalKind::no_room},
    Phrase{"; clear some or let them expire", RefusalKind::no_room},
    Phrase{" is full: nothing new is taken", RefusalKind::no_room},
    Phrase{"nothing is granted yet after a forced recovery", RefusalKind::no_room},
};

}  // namespace

RefusalKind kind_of(const lock::Refused& refused) {
  for (const auto& phrase : kPhrases) {
    if (refused.text().find(phrase.text) != std::string::npos) return phrase.kind;
  }
  return RefusalKind::invalid;
}

}  // namespace net
