#include "core/state/machine.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"

namespace lock {

Machine::Machine(Limits limits, base::Level level)
    : level_(level), limits_(limits), policy_(std::make_shared<const Policy>()) {}
Machine::Machine(const Machine&) = default;
Machine::Machine(Machine&&) noexcept = default;
Machine& Machine::operator=(const Machine&) = default;
Machine& Machine::operator=(Machine&&) noexcept = default;
Machine::~Machine() = default;

Applied Machine::apply(LogTime stamp, const std::vector<Command>& commands) {
  CHECK(stamp >= stamp_);
  const bool ends_a_key = policy_->has_key_ended(stamp_, stamp);
  stamp_ = stamp;
  search_steps_ = kSearchStepsMax;
  Applied out;
  out.answers.reserve(commands.size());
  out.changed_rights = ends_a_key;
  // The clocks of the other groups may be behind this one.
  if (ends_a_key && level_ >= base::kLevelThird) post_rules();
  expire(out);
  for (std::size_t place = 0; place < commands.size(); ++place) {
    account_ = {};
    posted_.clear();
    Answer answer{place, {}, {}, {}};
    answer.reply = base::visit(base::Overload{
                                  [&](const OpenSession& command) { return open(command); },
                                  [&](const KeepAlive& command) {
                                    answer.session = command.session;
                                    return keep_alive(command, out);
                                  },
                                  [&](const CloseSession& command) {
                                    answer.session = command.session;
                                    return close(command, out);
                                  },
                                  [&](const Sequenced& command) {
                                    answer.session = command.session;
                                    answer.sequence = command.sequence;
                                    return sequenced(command, out);
                                  },
                                  [&](const Recover& command) { return recover(command, out); },
                                  [&](const Configure& command) { return configure(command); },
                                  [&](const ChangePolicy& command) { return change_policy(command, out); },
                                  [&](const FullDisks& command) { return take_note(command); },
                                  [&](const AddGroup& command) { return add_groups(command); },
                                  [&](const ChangeMap& command) { return change_map(command); },
                                  [&](const MoveNames& command) { return move_names(command, out); },
                                  [&](const RegisterSession& command) { return begin_visit(command); },
                                  [&](const ReceiveMessages& command) { return take_letters(command, out); },
                                  [&](const AcknowledgeMessages& command) { return drop_letters(command); },
                              },
                              commands[place]);
    answer.posted = posted_;
    out.answers.push_back(std::move(answer));
  }
  account_ = {};
  out.written_to = std::exchange(written_to_, {});
  return out;
}

std::vector<GroupId> Machine::raise(base::Level level) {
  CHECK(level > level_);
  if (level_ == base::kLevelFirst) part_families();
  level_ = level;
  // What level 2 wrote into a group that owns no keys was never readable, and must not replace the owner's
  // keys when they move here.
  if (names_here(key_scope()).empty()) {
    while (!keys_.empty()) forget_key(keys_.begin());
  }
  if (has_part_of_the_keys()) edit_placement().has_torn_keys = true;
  // Level 2 did not tell the other groups that an access key had expired.
  post_rules();
  return std::exchange(written_to_, {});
}

std::optional<LogTime> Machine::next_expiry() const {
  return expiries_.next();
}

std::optional<LogTime> Machine::next_deadline() const {
  const auto expiry = next_expiry(), key_end = policy_->next_key_end(stamp_);
  return expiry && key_end ? std::min(expiry, key_end) : expiry ? expiry : key_end;
}

bool Machine::shed(std::size_t elements) {
  return sessions_.shed(elements) && holds_.shed(elements) && blocks_.shed(elements) &&
         records_.shed(elements) && audit_.shed(elements) && locks_.shed(elements) &&
         families_.shed(elements) && showing_.shed(elements) && expiries_.shed(elements) &&
         finished_.shed(elements) && keys_.shed(elements) && bound_keys_.shed(elements);
}

}  // namespace lock
