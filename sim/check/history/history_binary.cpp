// The compact form of a long history; its layout is in histories.md.
#include <algorithm>
#include <concepts>
#include <map>
#include <utility>

#include "core/base/bytes.hpp"
#include "core/base/overload.hpp"
#include "sim/check/history/caller_cache.hpp"
#include "sim/check/history/history_file.hpp"

namespace check {

namespace {

// No text begins so, and whatever turns line ends into others shows in it.
constexpr std::string_view kMagic = "\x89raftsim history\r\n";
constexpr std::uint8_t kVersion = 1;
// A few bytes of the file stand for a key that occurred before, and each operation gets its own copy.
constexpr std::size_t kRepeatedKeyBytesMax = 4'096;
// By their numbers from 1.
constexpr Model kModelsByNumber[] = {Model::lock, Model::once, Model::register_nil, Model::register_zero,
                                     Model::kv};

template <class T, class Plain>
concept Is = std::same_as<std::remove_const_t<T>, Plain>;

enum Part : std::uint8_t { kEnd = 1, kGroup = 2, kQueued = 4, kAsker = 8 };

// A field after the other, in both directions: what walk() says is written and read. Tokens and revisions are
// never 0.
class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}

  void field(bool v) { out_.boolean(v); }
  void field(std::uint64_t v) { out_.varint(v); }
  void field(std::int64_t v) { out_.svarint(v); }
  void field(Mode v) { out_.u8(static_cast<std::uint8_t>(v)); }
  void field(MicroOp::What v) { out_.u8(static_cast<std::uint8_t>(v)); }
  void field(const Text& v) { out_.text(v); }
  void field(const std::string& v) { out_.text(v); }
  void field(const Value& v) {
    out_.boolean(v.has_value());
    if (v) out_.text(*v);
  }
  void demand(bool) {}
  void nonzero(std::uint64_t v) { out_.varint(v); }
  void nonzero(const std::optional<std::uint64_t>& v) { out_.varint(v.value_or(0)); }
  // The first time the name itself stands behind a 0, then its number in their order.
  void name(std::string_view v) {
    if (last_ && last_->first == v) return out_.varint(last_->second);
    auto at = names_.find(v);
    const bool is_new = at == names_.end();
    if (is_new) at = names_.emplace(v, names_.size() + 1).first;
    last_ = &*at;
    out_.varint(is_new ? 0 : at->second);
    if (is_new) out_.text(v);
  }
  template <class T>
  void field(const std::optional<T>& v) {
    out_.boolean(v.has_value());
    if (v) field(*v);
  }
  template <class T>
  void field(const std::vector<T>& v) {
    out_.varint(v.size());
    for (const auto& one : v) field(one);
  }
  template <class T>
  void field(const T& v) requires std::is_class_v<T> {
    walk(*this, v);
  }

 private:
  base::Encoder out_;
  std::map<std::string, std::uint64_t, std::less<>> names_;
  const std::pair<const std::string, std::uint64_t>* last_ = nullptr;
};

class Reader {
 public:
  Reader(base::Decoder& in, bool borrows) : in_(in), borrows_(borrows) {}

  bool repeats_long_key() const { return repeats_long_key_; }

  void field(bool& v) { v = in_.boolean(); }
  void field(std::uint64_t& v) { v = in_.varint(); }
  void field(std::int64_t& v) { v = in_.svarint(); }
  void field(Mode& v) {
    const auto number = in_.u8();
    if (number > static_cast<std::uint8_t>(Mode::counted)) return in_.fail();
    v = static_cast<Mode>(number);
  }
  void field(MicroOp::What& v) {
    const auto number = in_.u8();
    if (number > static_cast<std::uint8_t>(MicroOp::What::add)) return in_.fail();
    v = static_cast<MicroOp::What>(number);
  }
  void field(std::string& v) { v = in_.text(); }
  void field(Text& v) { v = borrows_ ? Text::borrowed(in_.text()) : Text(in_.text()); }
  void field(Value& v) {
    if (!in_.boolean()) return;
    Text text;
    field(text);
    v = std::move(text);
  }
  void demand(bool sound) {
    if (!sound) in_.fail();
  }
  void nonzero(std::uint64_t& v) {
    v = in_.varint();
    demand(v != 0);
  }
  void nonzero(std::optional<std::uint64_t>& v) {
    const auto number = in_.varint();
    if (number != 0) v = number;
  }
  void name(Text& v) {
    const auto number = in_.varint();
    if (number > names_.size()) return in_.fail();
    if (number != 0 && names_[number - 1].size() > kRepeatedKeyBytesMax) {
      repeats_long_key_ = true;
      return in_.fail();
    }
    if (number == 0) names_.emplace_back(in_.text());
    v = names_[number == 0 ? names_.size() - 1 : number - 1];
  }
  template <class T>
  void field(std::optional<T>& v) {
    if (!in_.boolean()) return;
    // Clang doesn't see that a struct within another one can be made by emplace().
    T value{};
    field(value);
    v = std::move(value);
  }
  template <class T>
  void field(std::vector<T>& v) {
    v.resize(in_.count());
    for (auto& one : v) field(one);
  }
  template <class T>
  void field(T& v) requires std::is_class_v<T> {
    walk(*this, v);
  }

 private:
  base::Decoder& in_;
  bool borrows_;
  bool repeats_long_key_ = false;
  std::vector<Text> names_;
};

template <class Way>
void walk(Way& way, Is<Acquire> auto& it) {
  way.field(it.wait);
  way.field(it.detached_ms);
  way.field(it.mode);
  if (it.mode == Mode::counted) way.nonzero(it.limit);
  way.field(it.lock_delay_ms);
  way.field(it.max_hold_ms);
  way.field(it.queue);
  way.field(it.level);
  way.field(it.any);
  way.field(it.of);
  way.demand(it.any == 0 || !it.of.empty());
}
template <class Way>
void walk(Way& way, Is<Renew> auto& it) {
  way.nonzero(it.token);
  way.field(it.ttl_ms);
}
template <class Way>
void walk(Way& way, Is<Break> auto& it) {
  way.nonzero(it.token);
  way.field(it.now);
}
template <class Way>
void walk(Way& way, Is<Expire> auto& it) {
  way.nonzero(it.token);
  way.field(it.closed);
}
template <class Way, class T>
void walk(Way& way, T& it) requires Is<T, Release> || Is<T, CheckHold> || Is<T, Leave> || Is<T, Downgrade> {
  way.nonzero(it.token);
}
template <class Way>
void walk(Way& way, Is<StatusSet> auto& it) {
  way.field(it.state);
  way.field(it.code);
  way.field(it.value);
  way.nonzero(it.token);
  way.field(it.if_revision);
  way.field(it.ttl_ms);
}
template <class Way>
void walk(Way& way, Is<StatusClear> auto& it) {
  way.field(it.if_revision);
}
template <class Way>
void walk(Way& way, Is<Once::Period> auto& it) {
  way.field(it.begins);
  way.field(it.latest);
}
template <class Way>
void walk(Way& way, Is<Once> auto& it) {
  way.field(it.keep_ms);
  way.field(it.attempts);
  way.field(it.replay);
  way.field(it.input);
  way.field(it.wait);
  way.field(it.period);
}
template <class Way>
void walk(Way& way, Is<OnceFinish> auto& it) {
  way.nonzero(it.token);
  way.field(it.code);
  way.field(it.value);
  way.field(it.cut);
}
template <class Way>
void walk(Way& way, Is<Cas> auto& it) {
  way.field(it.from);
  way.field(it.to);
}
template <class Way, class T>
void walk(Way& way, T& it) requires Is<T, Write> || Is<T, Put> || Is<T, Append> || Is<T, ValueSeen> {
  way.field(it.value);
}
template <class Way, class T>
void walk(Way&,
          T&) requires Is<T, StatusGet> || Is<T, Read> || Is<T, Get> || Is<T, StaleToken> || Is<T, Done> {}

template <class Way, class T>
void walk(Way& way, T& it) requires Is<T, Granted> {
  auto token = it.token;
  auto entries = it.entries();
  auto slot = it.slot();
  way.nonzero(token);
  way.field(entries);
  way.field(slot);
  if constexpr (!std::is_const_v<T>) it = Granted(token, entries, slot);
}
template <class Way>
void walk(Way& way, Is<NotGranted> auto& it) {
  way.field(it.refused);
  if (it.refused) way.field(it.superseded);
}
template <class Way, class T>
void walk(Way& way, T& it) requires Is<T, Stood> || Is<T, Swapped> {
  way.field(it.yes);
}
template <class Way>
void walk(Way& way, Is<StatusWritten> auto& it) {
  way.nonzero(it.revision);
}
template <class Way>
void walk(Way& way, Is<RevisionDiffers> auto& it) {
  way.field(it.actual);
}
template <class Way>
void walk(Way& way, Is<Cleared> auto& it) {
  way.field(it.existed);
}
template <class Way>
void walk(Way& way, Is<RecordSeen> auto& it) {
  way.field(it.state);
  way.field(it.code);
  way.field(it.value);
  way.nonzero(it.revision);
  way.nonzero(it.token);
}
template <class Way>
void walk(Way& way, Is<StatusSeen> auto& it) {
  way.field(it.record);
  way.field(it.holders);
  way.field(it.more);
}
template <class Way>
void walk(Way& way, Is<Run> auto& it) {
  way.nonzero(it.token);
  way.field(it.attempt);
}
template <class Way>
void walk(Way& way, Is<JobOutcome> auto& it) {
  way.field(it.state);
  way.field(it.code);
  way.field(it.value);
  way.field(it.attempt);
  way.nonzero(it.revision);
  way.field(it.cut);
}
template <class Way>
void walk(Way& way, Is<Finished> auto& it) {
  way.field(it.state);
  way.nonzero(it.revision);
}
template <class Way>
void walk(Way& way, Is<MicroOp> auto& it) {
  way.field(it.what);
  way.field(it.key);
  way.field(it.value);
}
template <class Way, class T>
void walk(Way& way, T& it) requires Is<T, Txn> || Is<T, Committed> {
  way.field(it.ops);
  way.demand(is_sound(it.ops));
}
template <class Way>
void walk(Way& way, Is<ValueDiffers> auto& it) {
  way.field(it.key);
  way.field(it.value);
}
template <class Way>
void walk(Way& way, Is<Asker> auto& it) {
  way.field(it.session);
  way.field(it.under);
  way.field(it.shown);
  way.field(it.level);
}

// The numbers of operations and outcomes in the file: a later version may only add to them.
using Ops =
    CompactVariant<Acquire, Release, Renew, CheckHold, StatusSet, StatusClear, StatusGet, Expire, Read, Write,
                   Cas, Get, Put, Append, Leave, Downgrade, Break, Once, OnceFinish, Txn>;
using Rets =
    CompactVariant<Granted, NotGranted, Stood, StatusWritten, RevisionDiffers, StaleToken, Cleared,
                   StatusSeen, ValueSeen, Swapped, Done, Run, JobOutcome, Finished, Committed, ValueDiffers>;
static_assert(std::same_as<Ops, Op> && std::same_as<Rets, Ret>);

// The alternative of that number, which must be one.
template <class... Ts>
void read_alternative(Reader& in, std::size_t number, CompactVariant<Ts...>& variant) {
  const auto read = [&]<class T>(T value) {
    in.field(value);
    variant = std::move(value);
  };
  std::size_t at = 0;
  (void)((number == at++ && (read(Ts{}), true)) || ...);
}

template <class... Rets>
auto answers(const Ret& ret) {
  return (holds_alternative<Rets>(ret) || ...);
}

// As the JSON form has them.
bool fits(const Op& op, const Ret& ret) {
  return visit(
      base::Overload{
          [&](const Acquire&) {
    return answers<Granted, NotGranted>(ret); },
          [&](const StatusSet&) {
    return answers<StatusWritten, RevisionDiffers, StaleToken>(ret); },
          [&](const StatusClear&) {
    return answers<Cleared, RevisionDiffers>(ret); },
          [&](const StatusGet&) {
    return answers<StatusSeen>(ret); },
          [&](const Expire&) {
    return false; },
          [&](const Cas&) {
    return answers<Swapped>(ret); },
          [&](const Once&) {
    return answers<Run, JobOutcome, NotGranted>(ret); },
          [&](const OnceFinish&) {
    return answers<Finished, StaleToken>(ret); },
          [&](const Txn& txn) {
    return is_outcome(txn, ret); },
          [&]<class T>(const T&)
            requires Is<T, Read> || Is<T, Get>
          { return answers<ValueSeen>(ret);
}
, [&]<class T>(const T&) requires Is<T, Write> || Is<T, Put> || Is<T, Append> {
  return answers<Done>(ret);
}
, [&]<class T>(const T&) requires Is<T, Release> || Is<T, Renew> || Is<T, CheckHold> || Is<T, Leave> ||
    Is<T, Downgrade> || Is<T, Break> {
  return answers<Stood>(ret);
}
,
}  // namespace
,
      op);
}  // namespace check

std::uint64_t distance(std::int64_t from, std::int64_t to) {
  return static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
}

void write(Writer& out, const Operation& operation, std::int64_t before) {
  out.field(operation.client);
  out.name(operation.key);
  out.field(std::uint64_t{operation.op.index()});
  visit([&](const auto& op) { out.field(op); }, operation.op);
  const auto parts = (operation.end ? kEnd : 0) | (operation.group ? kGroup : 0) |
                     (operation.queued ? kQueued : 0) | (operation.asker ? kAsker : 0);
  out.field(static_cast<std::uint64_t>(parts));
  out.field(static_cast<std::int64_t>(distance(before, operation.start)));
  if (operation.group) out.field(*operation.group);
  if (operation.queued) out.field(distance(operation.start, *operation.queued));
  if (operation.asker) out.field(*operation.asker);
  if (!operation.end) return;
  out.field(distance(operation.start, *operation.end));
  out.field(std::uint64_t{operation.ret->index()});
  visit([&](const auto& ret) { out.field(ret); }, *operation.ret);
}

// A moment so much later; nothing: there is none.
std::optional<std::int64_t> later(std::int64_t from, std::uint64_t distance) {
  const auto at = static_cast<std::int64_t>(static_cast<std::uint64_t>(from) + distance);
  return at < from ? std::nullopt : std::optional(at);
}

// False: no operation stands here.
bool read(Reader& in, Operation& operation, std::int64_t before, Askers& askers) {
  in.field(operation.client);
  in.name(operation.key);
  std::uint64_t number = 0;
  in.field(number);
  if (number >= Op::size) return false;
  read_alternative(in, number, operation.op);
  if (holds_alternative<Txn>(operation.op) && !operation.key.empty()) return false;
  std::uint64_t parts = 0;
  in.field(parts);
  if (parts > (kEnd | kGroup | kQueued | kAsker)) return false;
  std::int64_t difference = 0;
  in.field(difference);
  operation.start =
      static_cast<std::int64_t>(static_cast<std::uint64_t>(before) + static_cast<std::uint64_t>(difference));
  std::uint64_t distance = 0;
  if (parts & kGroup) {
    std::uint64_t group = 0;
    in.field(group);
    operation.group = group;
  }
  if (parts & kQueued) {
    in.field(distance);
    operation.queued = later(operation.start, distance);
    if (!operation.queued) return false;
  }
  if (parts & kAsker) {
    Asker asker;
    in.field(asker);
    operation.asker = askers.add(operation.client, std::move(asker));
  }
  if (!(parts & kEnd)) return true;
  in.field(distance);
  operation.end = later(operation.start, distance);
  in.field(number);
  if (!operation.end || (operation.queued && *operation.queued > *operation.end) || number >= Ret::size)
    return false;
  read_alternative(in, number, operation.ret.emplace());
  return fits(operation.op, *operation.ret);
}

}  // namespace

bool is_binary(std::string_view bytes) {
  return bytes.starts_with(kMagic.substr(0, 8));
}

std::optional<Model> model_in_binary(std::string_view bytes) {
  const auto number = static_cast<std::size_t>(static_cast<unsigned char>(bytes.at(kMagic.size() + 1)));
  return number == 0 ? std::nullopt : std::optional(kModelsByNumber[number - 1]);
}

std::string to_binary(const History& history, std::optional<Model> model) {
  std::string bytes(kMagic);
  bytes.reserve(64 + history.size() * 24);
  base::Encoder head(bytes);
  head.u8(kVersion);
  const auto known = std::find(std::begin(kModelsByNumber), std::end(kModelsByNumber), model);
  head.u8(known == std::end(kModelsByNumber)
              ? 0
              : static_cast<std::uint8_t>(known - std::begin(kModelsByNumber) + 1));
  head.varint(history.size());
  Writer out(bytes);
  std::int64_t before = 0;
  for (const auto& operation : history) {
    write(out, operation, before);
    before = operation.start;
  }
  head.u32_fixed(base::crc32c(bytes));
  return bytes;
}

base::Result<History> parse_binary(std::string_view bytes, const std::string& file, bool borrows) {
  constexpr std::size_t kSum = 4;
  if (!bytes.starts_with(kMagic) || bytes.size() < kMagic.size() + 2 + kSum)
    return base::Error{file + ": a binary history that is broken at its beginning; copy it again, as bytes"};
  const auto version = static_cast<std::uint8_t>(bytes[kMagic.size()]);
  if (version != kVersion)
    return base::Error{file + ": a binary history of format " + std::to_string(version) +
                       "; this raftsim reads format " + std::to_string(kVersion)};
  const auto body = bytes.substr(0, bytes.size() - kSum);
  if (base::Decoder(bytes.substr(body.size())).u32_fixed() != base::crc32c(body))
    return base::Error{file +
                       ": a binary history that was cut off or changed: its checksum differs; copy it again"};
  if (static_cast<std::uint8_t>(body[kMagic.size() + 1]) > std::size(kModelsByNumber))
    return base::Error{file + ": this binary history is of a model that raftsim doesn't know"};
  base::Decoder in(body.substr(kMagic.size() + 2));
  const auto count = in.varint();
  // An operation has six bytes at least, and takes far more in memory.
  if (count > in.rest().size() / 6)
    return base::Error{file + ": this binary history has room for fewer operations than it tells of"};
  History history;
  history.reserve(count);
  Reader reader(in, borrows);
  Askers askers;
  std::int64_t before = 0;
  while (history.size() < count) {
    auto& operation = history.emplace_back();
    const bool is_read = read(reader, operation, before, askers);
    if (reader.repeats_long_key())
      return base::Error{file + ": operation " + std::to_string(history.size()) +
                         " repeats a key of more than " + std::to_string(kRepeatedKeyBytesMax) + " bytes"};
    if (!is_read || !in.ok())
      return base::Error{file + ": operation " + std::to_string(history.size()) +
                         " of this binary history is none that raftsim writes"};
    before = operation.start;
  }
  if (!in.finished()) return base::Error{file + ": bytes follow the last operation of this binary history"};
  return history;
}

}  // namespace check
