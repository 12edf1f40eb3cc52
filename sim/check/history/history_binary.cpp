// The compact binary format for long histories. histories.md describes the layout.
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

// No text file starts with these bytes, and a conversion of line endings changes them.
constexpr std::string_view kMagic = "\x89raftsim history\r\n";
constexpr std::uint8_t kVersion = 1;
// A repeated key takes a few bytes in the file, but each operation gets its own copy in memory.
constexpr std::size_t kRepeatedKeyBytesMax = 4'096;
// The file numbers the models from 1.
constexpr Model kModelsByNumber[] = {Model::lock,         Model::once,
                                     Model::register_nil, Model::register_zero,
                                     Model::kv,           Model::multi_register,
                                     Model::list_append,  Model::set,
                                     Model::counter,      Model::mutex,
                                     Model::owner_mutex,  Model::reentrant_mutex,
                                     Model::fenced_mutex, Model::reentrant_fenced_mutex,
                                     Model::semaphore};

template <class T, class... Plain>
concept Is = (std::same_as<std::remove_const_t<T>, Plain> || ...);

enum Part : std::uint16_t {
  kEnd = 1,
  kGroup = 2,
  kQueued = 4,
  kAsker = 8,
  kFresh = 16,
  kCut = 32,
  kClaim = 64,
  kPinned = 128,
  kRetryDelay = 256,
  kStopped = 512
};

// These flags share a byte with the kind of a transaction's step.
constexpr unsigned kHasTtl = 0x80, kKeepsExpiry = 0x40;

// Writer and Reader share the field lists in walk(). Tokens and the revisions of records are never 0.
class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}

  void field(bool v) { out_.boolean(v); }
  void field(std::uint64_t v) { out_.varint(v); }
  void field(std::int64_t v) { out_.svarint(v); }
  void field(Mode v) { out_.u8(static_cast<std::uint8_t>(v)); }
  void kind(const MicroOp& v) {
    out_.u8(static_cast<std::uint8_t>(static_cast<unsigned>(v.what) | (v.ttl_ms ? kHasTtl : 0) |
                                      (v.keeps_expiry ? kKeepsExpiry : 0)));
  }
  void field(const Text& v) { out_.text(v); }
  void field(const std::string& v) { out_.text(v); }
  void field(const Value& v) {
    out_.boolean(v.has_value());
    if (v) out_.text(*v);
  }
  void require(bool) {}
  void nonzero(std::uint64_t v) { out_.varint(v); }
  void nonzero(const std::optional<std::uint64_t>& v) { out_.varint(v.value_or(0)); }
  // The first occurrence of a name is written as 0 and the text. Later ones are written as its ordinal.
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
  void kind(MicroOp& v) {
    const unsigned byte = in_.u8(), number = byte & ~(kHasTtl | kKeepsExpiry);
    if (number > static_cast<unsigned>(MicroOp::What::range)) return in_.fail();
    v.what = static_cast<MicroOp::What>(number);
    if ((byte & kHasTtl) != 0) v.ttl_ms = 0;
    v.keeps_expiry = (byte & kKeepsExpiry) != 0;
  }
  void field(std::string& v) { v = in_.text(); }
  void field(Text& v) { v = borrows_ ? Text::borrowed(in_.text()) : Text(in_.text()); }
  void field(Value& v) {
    if (!in_.boolean()) return;
    Text text;
    field(text);
    v = std::move(text);
  }
  void require(bool condition) {
    if (!condition) in_.fail();
  }
  void nonzero(std::uint64_t& v) {
    v = in_.varint();
    require(v != 0);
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
    // Clang does not accept emplace() for a nested struct here.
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

void fields(auto& codec, auto&... values) {
  (codec.field(values), ...);
}

void walk(auto& codec, Is<Acquire> auto& it) {
  fields(codec, it.wait, it.detached_ms, it.mode);
  if (it.mode == Mode::counted) codec.nonzero(it.limit);
  fields(codec, it.lock_delay_ms, it.max_hold_ms, it.queue, it.level, it.any, it.of);
  codec.require(it.any == 0 || !it.of.empty());
}
void walk(auto& codec, Is<Renew> auto& it) {
  codec.nonzero(it.token);
  codec.field(it.ttl_ms);
}
void walk(auto& codec, Is<Break> auto& it) {
  codec.nonzero(it.token);
  codec.field(it.now);
}
void walk(auto& codec, Is<Expire> auto& it) {
  codec.nonzero(it.token);
  codec.field(it.closed);
}
void walk(auto& codec, Is<Release, CheckHold, Leave, Downgrade> auto& it) {
  codec.nonzero(it.token);
}
void walk(auto& codec, Is<StatusSet> auto& it) {
  fields(codec, it.state, it.code, it.value);
  codec.nonzero(it.token);
  fields(codec, it.if_revision, it.ttl_ms);
}
void walk(auto& codec, Is<StatusClear> auto& it) {
  codec.field(it.if_revision);
}
void walk(auto& codec, Is<Once::Period> auto& it) {
  fields(codec, it.begins, it.latest);
}
void walk(auto& codec, Is<Once> auto& it) {
  fields(codec, it.keep_ms, it.attempts, it.replay, it.input, it.wait, it.period);
}
void walk(auto& codec, Is<OnceFinish> auto& it) {
  codec.nonzero(it.token);
  fields(codec, it.code, it.value, it.cut);
}
void walk(auto& codec, Is<Cas> auto& it) {
  fields(codec, it.from, it.to);
}
void walk(auto& codec, Is<Write, Put, Append, Add, ValueSeen> auto& it) {
  codec.field(it.value);
}
void walk(auto& codec, Is<MutexAcquire> auto& it) {
  codec.field(it.owner);
  codec.nonzero(it.permits);
}
void walk(auto& codec, Is<MutexRelease> auto& it) {
  codec.field(it.owner);
}
void walk(auto& codec, Is<ListTxn::Step> auto& it) {
  fields(codec, it.key, it.appended);
}
void walk(auto& codec, Is<ListTxn> auto& it) {
  codec.field(it.steps);
}
void walk(auto& codec, Is<Elements> auto& it) {
  codec.field(it.all);
}
void walk(auto& codec, Is<ListsSeen> auto& it) {
  codec.field(it.lists);
}
void walk(auto&, Is<StatusGet, Read, Get, StaleToken, Done> auto&) {}

template <class T>
void walk(auto& codec, T& it) requires Is<T, Granted> {
  auto token = it.token;
  auto entries = it.entries();
  auto slot = it.slot();
  codec.nonzero(token);
  fields(codec, entries, slot);
  if constexpr (!std::is_const_v<T>) it = Granted(token, entries, slot);
}
void walk(auto& codec, Is<NotGranted> auto& it) {
  codec.field(it.refused);
  if (it.refused) codec.field(it.superseded);
}
void walk(auto& codec, Is<Stood, Swapped> auto& it) {
  codec.field(it.yes);
}
void walk(auto& codec, Is<StatusWritten> auto& it) {
  codec.nonzero(it.revision);
}
void walk(auto& codec, Is<RevisionDiffers> auto& it) {
  codec.field(it.actual);
}
void walk(auto& codec, Is<Cleared> auto& it) {
  codec.field(it.existed);
}
void walk(auto& codec, Is<RecordSeen> auto& it) {
  fields(codec, it.state, it.code, it.value);
  codec.nonzero(it.revision);
  codec.nonzero(it.token);
}
void walk(auto& codec, Is<StatusSeen> auto& it) {
  fields(codec, it.record, it.holders, it.more);
  for (const Token holder : it.holders) codec.require(holder != 0);
}
void walk(auto& codec, Is<Run> auto& it) {
  codec.nonzero(it.token);
  codec.field(it.attempt);
}
void walk(auto& codec, Is<JobOutcome> auto& it) {
  fields(codec, it.state, it.code, it.value, it.attempt);
  codec.field(it.revision);
  codec.field(it.cut);
}
void walk(auto& codec, Is<Finished> auto& it) {
  codec.field(it.state);
  codec.field(it.revision);
}
void walk(auto& codec, Is<MicroOp> auto& it) {
  codec.kind(it);
  fields(codec, it.key, it.value);
  if (it.ttl_ms) codec.field(*it.ttl_ms);
}
void walk(auto& codec, Is<Txn, Committed> auto& it) {
  codec.field(it.ops);
  codec.require(is_sound(it.ops));
}
void walk(auto& codec, Is<ValueDiffers> auto& it) {
  fields(codec, it.key, it.value);
}
void walk(auto& codec, Is<Asker> auto& it) {
  fields(codec, it.session, it.under, it.shown, it.level);
}

// The file numbers operations and outcomes in this order. A later version may only append to it.
using Ops = CompactVariant<Acquire, Release, Renew, CheckHold, StatusSet, StatusClear, StatusGet, Expire,
                           Read, Write, Cas, Get, Put, Append, Leave, Downgrade, Break, Once, OnceFinish, Txn,
                           MutexAcquire, MutexRelease, Add, ListTxn>;
using Rets = CompactVariant<Granted, NotGranted, Stood, StatusWritten, RevisionDiffers, StaleToken, Cleared,
                            StatusSeen, ValueSeen, Swapped, Done, Run, JobOutcome, Finished, Committed,
                            ValueDiffers, Elements, ListsSeen>;
static_assert(std::same_as<Ops, Op> && std::same_as<Rets, Ret>);

// Reads the alternative with the index `number`, which must be valid.
template <class... Ts>
void read_alternative(Reader& in, std::size_t number, CompactVariant<Ts...>& variant) {
  const auto read = [&]<class T>(T value) {
    in.field(value);
    variant = std::move(value);
  };
  std::size_t at = 0;
  (void)((number == at++ && (read(Ts{}), true)) || ...);
}

template <class... Ts>
bool is_one_of(const auto& variant) {
  return (holds_alternative<Ts>(variant) || ...);
}

// Accepts the same pairs of operation and outcome as the text formats.
bool fits(const Op& op, const Ret& ret) {
  if (const auto* txn = get_if<Txn>(&op)) return is_outcome(*txn, ret);
  if (const auto* txn = get_if<ListTxn>(&op)) return is_outcome(*txn, ret);
  if (is_one_of<Acquire>(op)) return is_one_of<Granted, NotGranted>(ret);
  if (is_one_of<Release, Renew, CheckHold, Leave, Downgrade, Break>(op)) return is_one_of<Stood>(ret);
  if (is_one_of<StatusSet>(op)) return is_one_of<StatusWritten, RevisionDiffers, StaleToken>(ret);
  if (is_one_of<StatusClear>(op)) return is_one_of<Cleared, RevisionDiffers>(ret);
  if (is_one_of<StatusGet>(op)) return is_one_of<StatusSeen>(ret);
  if (is_one_of<Once>(op)) return is_one_of<Run, JobOutcome, NotGranted>(ret);
  if (is_one_of<OnceFinish>(op)) return is_one_of<Finished, StaleToken>(ret);
  if (is_one_of<Read>(op)) return is_one_of<ValueSeen, Elements>(ret);
  if (is_one_of<Get>(op)) return is_one_of<ValueSeen>(ret);
  if (is_one_of<Cas>(op)) return is_one_of<Swapped>(ret);
  if (is_one_of<MutexAcquire>(op)) return is_one_of<Granted, NotGranted, Done>(ret);
  if (is_one_of<MutexRelease>(op)) return is_one_of<Stood, Done>(ret);
  return is_one_of<Write, Put, Append, Add>(op) && is_one_of<Done>(ret);
}

std::uint64_t distance(std::int64_t from, std::int64_t to) {
  return static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
}

// The kind is 0 for a request that has no claim.
void write_claim(Writer& out, const Once& once) {
  out.field(once.max_hold_ms);
  out.field(static_cast<std::uint64_t>(once.refund));
  out.field(once.claim ? static_cast<std::uint64_t>(once.claim->kind) + 1 : std::uint64_t{0});
  if (!once.claim) return;
  out.field(once.claim->period_ends);
  out.field(once.claim->earliest);
  out.field(once.claim->called_at);
}

bool read_claim(Reader& in, Once& once) {
  std::uint64_t refund = 0, kind = 0;
  in.field(once.max_hold_ms);
  in.field(refund);
  if (refund > static_cast<std::uint64_t>(Once::Refund::possible)) return false;
  once.refund = static_cast<Once::Refund>(refund);
  in.field(kind);
  if (kind == 0) return true;
  if (kind - 1 > static_cast<std::uint64_t>(Once::Claim::Kind::again) || !once.period) return false;
  once.claim = Once::Claim{static_cast<Once::Claim::Kind>(kind - 1)};
  in.field(once.claim->period_ends);
  in.field(once.claim->earliest);
  in.field(once.claim->called_at);
  return true;
}

void write(Writer& out, const Operation& operation, std::int64_t before) {
  out.field(operation.client);
  out.name(operation.key);
  out.field(std::uint64_t{operation.op.index()});
  visit([&](const auto& op) { out.field(op); }, operation.op);
  const auto* once = get_if<Once>(&operation.op);
  const std::uint64_t fresh_ms = once ? once->fresh_ms : 0;
  const std::uint64_t retry_delay_ms = once ? once->retry_delay_ms : 0;
  const bool has_claim =
      once && (once->claim || once->max_hold_ms > 0 || once->refund != Once::Refund::never);
  const auto* acquire = get_if<Acquire>(&operation.op);
  const auto* seen = outcome<StatusSeen>(operation);
  const bool cut = seen && seen->record && seen->record->cut;
  const auto parts = (operation.end ? kEnd : 0) | (operation.group ? kGroup : 0) |
                     (operation.queued ? kQueued : 0) | (operation.asker ? kAsker : 0) |
                     (fresh_ms > 0 ? kFresh : 0) | (cut ? kCut : 0) | (has_claim ? kClaim : 0) |
                     (acquire && acquire->is_pinned ? kPinned : 0) | (retry_delay_ms > 0 ? kRetryDelay : 0) |
                     (ends_stopped_work(operation.op) ? kStopped : 0);
  out.field(static_cast<std::uint64_t>(parts));
  out.field(static_cast<std::int64_t>(distance(before, operation.start)));
  if (operation.group) out.field(*operation.group);
  if (operation.queued) out.field(distance(operation.start, *operation.queued));
  if (operation.asker) out.field(*operation.asker);
  if (fresh_ms > 0) out.field(fresh_ms);
  if (has_claim) write_claim(out, *once);
  if (retry_delay_ms > 0) out.field(retry_delay_ms);
  if (!operation.end) return;
  out.field(distance(operation.start, *operation.end));
  out.field(std::uint64_t{operation.ret->index()});
  visit([&](const auto& ret) { out.field(ret); }, *operation.ret);
}

// Returns `from + distance`, or nullopt on overflow.
std::optional<std::int64_t> later(std::int64_t from, std::uint64_t distance) {
  const auto at = static_cast<std::int64_t>(static_cast<std::uint64_t>(from) + distance);
  return at < from ? std::nullopt : std::optional(at);
}

// Returns false if the input is not a valid operation.
bool read(Reader& in, Operation& operation, std::int64_t before, CallerCache& callers) {
  in.field(operation.client);
  in.name(operation.key);
  std::uint64_t number = 0;
  in.field(number);
  if (number >= Op::size) return false;
  read_alternative(in, number, operation.op);
  if (holds_alternative<Txn>(operation.op) && !operation.key.empty()) return false;
  std::uint64_t parts = 0;
  in.field(parts);
  if (parts > (kEnd | kGroup | kQueued | kAsker | kFresh | kCut | kClaim | kPinned | kRetryDelay | kStopped))
    return false;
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
    operation.asker = callers.add(operation.client, std::move(asker));
  }
  if (parts & kFresh) {
    auto* once = get_if<Once>(&operation.op);
    if (!once) return false;
    in.field(once->fresh_ms);
  }
  if (parts & kClaim) {
    auto* once = get_if<Once>(&operation.op);
    if (!once || !read_claim(in, *once)) return false;
  }
  if (parts & kRetryDelay) {
    auto* once = get_if<Once>(&operation.op);
    if (!once) return false;
    in.field(once->retry_delay_ms);
  }
  if (parts & kPinned) {
    auto* acquire = get_if<Acquire>(&operation.op);
    if (!acquire) return false;
    acquire->is_pinned = true;
  }
  if (parts & kStopped) {
    if (auto* release = get_if<Release>(&operation.op)) release->was_stopped = true;
    if (auto* leave = get_if<Leave>(&operation.op)) leave->was_stopped = true;
    if (!ends_stopped_work(operation.op)) return false;
  }
  if (!(parts & kEnd)) return !(parts & kCut);
  in.field(distance);
  operation.end = later(operation.start, distance);
  in.field(number);
  if (!operation.end || (operation.queued && *operation.queued > *operation.end) || number >= Ret::size)
    return false;
  read_alternative(in, number, operation.ret.emplace());
  if (parts & kCut) {
    auto* seen = get_if<StatusSeen>(&*operation.ret);
    if (!seen || !seen->record) return false;
    seen->record->cut = true;
  }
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
    return base::Error{file + ": invalid binary history header; copy the file again in binary mode"};
  const auto version = static_cast<std::uint8_t>(bytes[kMagic.size()]);
  if (version != kVersion)
    return base::Error{file + ": unsupported binary history format " + std::to_string(version) +
                       "; this raftsim reads format " + std::to_string(kVersion)};
  const auto body = bytes.substr(0, bytes.size() - kSum);
  if (base::Decoder(bytes.substr(body.size())).u32_fixed() != base::crc32c(body))
    return base::Error{file +
                       ": checksum mismatch: the binary history is truncated or corrupt; copy it again"};
  if (static_cast<std::uint8_t>(body[kMagic.size() + 1]) > std::size(kModelsByNumber))
    return base::Error{file + ": the binary history uses an unknown model"};
  base::Decoder in(body.substr(kMagic.size() + 2));
  const auto count = in.varint();
  // An operation takes at least six bytes in the file and far more in memory.
  if (count > in.rest().size() / 6)
    return base::Error{file + ": the binary history is too short for its operation count"};
  History history;
  history.reserve(count);
  Reader reader(in, borrows);
  CallerCache callers;
  std::int64_t before = 0;
  while (history.size() < count) {
    auto& operation = history.emplace_back();
    const bool is_read = read(reader, operation, before, callers);
    if (reader.repeats_long_key())
      return base::Error{file + ": operation " + std::to_string(history.size()) +
                         " repeats a key of more than " + std::to_string(kRepeatedKeyBytesMax) + " bytes"};
    if (!is_read || !in.ok())
      return base::Error{file + ": operation " + std::to_string(history.size()) +
                         " of the binary history is invalid"};
    before = operation.start;
  }
  if (!in.finished())
    return base::Error{file + ": unexpected data after the last operation of the binary history"};
  return history;
}

}  // namespace check
