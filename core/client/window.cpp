#include "core/client/window.hpp"

#include <algorithm>
#include <utility>

namespace client {

lock::Sequence Window::add(Numbered numbered) {
  last_ = last_.next();
  unanswered_.emplace(last_, std::move(numbered));
  return last_;
}

void Window::answered(lock::Sequence sequence) {
  unanswered_.erase(sequence);
  if (!is_passed(sequence)) return;
  dormant_.erase(sequence);
  passed_.erase(std::ranges::lower_bound(passed_, sequence));
}

void Window::forget(lock::Sequence sequence) {
  answered(sequence);
  std::erase_if(unanswered_, [&](const auto& entry) { return entry.second.undoes == sequence; });
}

std::map<lock::Sequence, Numbered>::const_iterator Window::first_unpassed() const {
  return passed_.empty() ? unanswered_.begin() : unanswered_.upper_bound(passed_.back());
}

lock::Sequence Window::through() const {
  const auto first = first_unpassed();
  return first == unanswered_.end() ? last_ : first->first.previous();
}

lock::Sequence Window::acknowledged() const {
  return passed_.empty() ? through() : passed_.front().previous();
}

Numbered* Window::find(lock::Sequence sequence) {
  unanswered_.insert(dormant_.extract(sequence));
  const auto it = unanswered_.find(sequence);
  return it == unanswered_.end() ? nullptr : &it->second;
}

void Window::forget_asked(std::optional<LinkId> direct) {
  wake(direct);
  for (auto& [sequence, numbered] : unanswered_) {
    if (numbered.asked && (!direct || numbered.asked->direct == *direct)) numbered.asked.reset();
  }
}

void Window::restart() {
  *this = Window();
}

void Window::queued(lock::Sequence sequence, const Asked& asked) {
  Numbered& numbered = *find(sequence);
  numbered.asked = asked;
  numbered.was_queued = true;
  if (is_passed(sequence)) rest_if_queued(sequence);
}

void Window::rest_if_queued(lock::Sequence sequence) {
  const auto found = unanswered_.find(sequence);
  const auto& asked = found->second.asked;
  if (!asked || asked->final_due) return;
  if (dormant_.empty()) dormant_until_.reset();
  keep_earliest(dormant_until_, asked->again);
  dormant_.insert(unanswered_.extract(found));
}

void Window::wake(std::optional<LinkId> direct) {
  for (auto at = dormant_.begin(); at != dormant_.end();) {
    const auto current = at++;
    auto& asked = current->second.asked;
    if (direct && asked && asked->direct != *direct) continue;
    asked.reset();
    unanswered_.insert(dormant_.extract(current));
  }
}

bool Window::has_only_waiters() const {
  return std::all_of(first_unpassed(), unanswered_.end(),
                     [](const auto& entry) { return entry.second.was_queued; });
}

std::vector<lock::Sequence> Window::pass_waiters() {
  std::vector<lock::Sequence> others;
  for (auto at = first_unpassed(); at != unanswered_.end();) {
    const lock::Sequence sequence = (at++)->first;
    if (passed_.size() < lock::kPassedWaitersMax) {
      passed_.push_back(sequence);
      rest_if_queued(sequence);
    } else {
      others.push_back(sequence);
    }
  }
  return others;
}

bool Window::is_passed(lock::Sequence sequence) const {
  return std::ranges::binary_search(passed_, sequence);
}

std::optional<lock::Passed> Window::passed() const {
  if (passed_.empty()) return std::nullopt;
  lock::Passed passed{through(), {}};
  for (const lock::Sequence sequence : passed_) {
    if (!passed.waiting.empty() && passed.waiting.back().last.next() == sequence) {
      passed.waiting.back().last = sequence;
    } else {
      passed.waiting.push_back({sequence, sequence});
    }
  }
  return passed;
}

}  // namespace client
