#include "cli/raftsim/event_filter.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace raftsim {

namespace {

// It separates the time, the machine, the lock and the rest of a line.
constexpr std::string_view kColumnGap = "  ";

bool is_about_fault(std::string_view event) {
  constexpr std::array kBeginnings{"FAULT ", "end of", "restart of "};
  return std::ranges::any_of(kBeginnings,
                             [&](const char* beginning) { return event.starts_with(beginning); });
}

// Returns whether `text` has `word` between two of the `separators`, or at one of its ends.
bool has_whole_word(std::string_view text, std::string_view word, std::string_view separators) {
  const auto is_edge = [&](std::size_t at) {
    return at >= text.size() || separators.find(text[at]) != text.npos;
  };
  for (auto at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    if ((at == 0 || is_edge(at - 1)) && is_edge(at + word.size())) return true;
  }
  return false;
}

// Returns an empty text if there is no such separator.
std::string_view text_after(std::string_view text, std::string_view separator) {
  const auto at = text.find(separator);
  return at == text.npos ? std::string_view() : text.substr(at + separator.size());
}

}  // namespace

EventFilter::EventFilter(std::ostream& out, std::optional<std::uint32_t> client, std::string lock)
    : out_(out), client_(client ? "client " + std::to_string(*client) : ""), lock_(std::move(lock)) {}

EventFilter::int_type EventFilter::overflow(int_type next) {
  if (traits_type::eq_int_type(next, traits_type::eof())) return traits_type::not_eof(next);
  const char c = traits_type::to_char_type(next);
  if (c != '\n') return line_ += c, next;
  const auto line = std::exchange(line_, {});
  if (selects(text_after(line, "s  "))) out_ << line + '\n';
  return next;
}

bool EventFilter::selects(std::string_view event) {
  const bool matches =
      (lock_.empty() || concerns_lock(event)) && (client_.empty() || has_whole_word(event, client_, " ,')"));
  has_matched_ |= matches;
  return matches || is_about_fault(event);
}

bool EventFilter::concerns_lock(std::string_view event) {
  const auto rest = text_after(event, kColumnGap);
  // server 2  lock_granted LOCK for client 1
  if (event.starts_with("server ")) {
    const auto arguments = std::string(text_after(rest, " ")) + " ";
    return arguments.starts_with(lock_ + " ") && !arguments.starts_with("for client ");
  }
  const std::string actor(event.substr(0, event.find_first_not_of("0123456789", event.find(' ') + 1)));
  const bool is_start = rest.starts_with("starts `");
  // client 1  exits with 122
  if (!is_start && text_after(rest, kColumnGap).empty()) return users_.contains(actor);
  // client 1  starts `lockctl run LOCK -- true`
  // client 1  LOCK  acquire -> token 1
  const bool names_lock = is_start ? has_whole_word(text_after(rest, " "), lock_, " `'\";&|")
                                   : rest.starts_with(lock_ + std::string(kColumnGap));
  names_lock ? (void)users_.insert(actor) : (void)users_.erase(actor);
  return names_lock;
}

}  // namespace raftsim
