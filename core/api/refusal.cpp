#include "core/api/refusal.hpp"

#include "core/api/sentence.hpp"

namespace lock {
namespace {

struct CodeRow {
  const char* name;
  RefusalKind kind;
};
constexpr CodeRow kCodes[] = {
#define LOCKD_ROW(name, kind) {#name, RefusalKind::kind},
    LOCKD_REFUSAL_CODES(LOCKD_ROW)
#undef LOCKD_ROW
};

// The current wording of each code that is new or whose released sentence is no longer wanted. To reword a
// refusal, add or change its row here.
constexpr Sentence kWording[] = {
    {Code::waiter_disconnected,
     "the request was removed from the wait queue while this client was disconnected; it is not queued "
     "again, because it could supersede a newer request"},
    {Code::frame_too_large, "a request has more than {} bytes, which no server reads"},
    {Code::paced, "after a restore or a recovery this group makes at most {} grants and writes a second"},
    {Code::move_too_large,
     "cannot move these names now: {} KiB of holds, waiters and records would have to move at once, and the "
     "limit is {} KiB; retry when fewer are held together"},
    {Code::name_not_movable,
     "{} belongs to another group than the request's first name and cannot be moved now: too much is held "
     "together with it, or the map of groups is full; retry later, or see lockctl groups"},
    {Code::keys_are_moving, "the keys are moving to another group"},
    {Code::key_move_needs_level,
     "moving the keys (kv:) to another group needs level 3, and the cluster runs level 2: finish the upgrade "
     "first, see lockctl members"},
    {Code::reply_too_large,
     "the reply is too large, because names are spread over too many ranges: upgrade the client and all "
     "servers, or merge ranges with `lockctl groups move`"},
};

}  // namespace

const char* name_of(Code code) {
  return kCodes[static_cast<std::size_t>(code)].name;
}

RefusalKind Refused::kind() const {
  return kCodes[static_cast<std::size_t>(code)].kind;
}

std::string Refused::text() const {
  const auto* sentence = find_sentence(kWording, code);
  if (sentence == nullptr) sentence = find_sentence(released_sentences(), code);
  CHECK(sentence != nullptr);
  return sentence->format(arguments);
}

std::string released_text(const Refused& refused) {
  const auto* sentence = find_sentence(released_sentences(), refused.code);
  return sentence == nullptr ? refused.text() : sentence->format(refused.arguments);
}

// An argument can contain words of another sentence, so several sentences may match. The one with the longest
// fixed beginning wins, and of those the longest. Replicas must agree on this choice, so it is frozen too.
Refused from_released_text(std::string_view text) {
  Refused best;
  std::pair<std::size_t, std::size_t> best_rank;
  for (const Sentence& sentence : released_sentences()) {
    const auto& pattern = sentence.pattern;
    const std::pair rank(std::min(pattern.find('{'), pattern.size()), pattern.size());
    if (rank <= best_rank) continue;
    if (auto arguments = sentence.match(text)) {
      best = {sentence.code, std::move(*arguments)};
      best_rank = rank;
    }
  }
  if (best.code != Code::other) return best;
  // A newer code has passed through an older server. Levels 1 and 2 never store such a code.
  for (const Sentence& sentence : kWording) {
    if (find_sentence(released_sentences(), sentence.code) != nullptr) continue;
    if (auto arguments = sentence.match(text)) return {sentence.code, std::move(*arguments)};
  }
  return best;
}

void normalize(Refused& refused, base::Level level) {
  if (level < base::kLevelThird) refused = from_released_text(released_text(refused));
}

}  // namespace lock
