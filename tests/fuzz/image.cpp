// An image's pieces, each as its length and itself: what is accepted is a sound machine, and the image of
// that machine.
#include "core/state/snapshot/image.hpp"

#include "core/base/bytes.hpp"
#include "tests/fuzz/limits.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

std::string image_of(const lock::Machine& machine, std::size_t piece_bytes) {
  const lock::Image image(machine);
  std::string all, cursor;
  do {
    auto piece = image.piece(cursor, piece_bytes);
    CHECK(!piece.bytes.empty());
    all += piece.bytes;
    cursor = std::move(piece.next);
  } while (!cursor.empty());
  return all;
}

// A machine of each level with a holder, a waiter, a record and, where the level has them, a key.
Inputs image_samples() {
  Inputs samples;
  for (auto level = base::kLevelFirst; level <= base::kLevelNewest; level = level.next()) {
    lock::Machine machine(tight_limits(), level);
    const auto apply = [&](std::uint64_t session, std::uint64_t sequence, const lock::Operation& operation) {
      machine.apply({2},
                    {lock::Sequenced{lock::SessionId(session), lock::Sequence(sequence), {}, operation}});
    };
    for (const std::uint64_t session : {1u, 2u}) {
      machine.apply({2}, {lock::OpenSession{lock::Millis(1'000), "w"}});
      apply(session, 1, lock::Acquire{{{"a"}}, true, std::nullopt, "n"});
    }
    apply(1, 2, lock::SetStatus{"r", "done", 0, "v", {}, {}, lock::Millis(5'000)});
    if (level > base::kLevelFirst) apply(1, 3, lock::Transaction{{}, {}, {lock::AddToKey{"k", 1}}});
    base::Encoder(samples.emplace_back()).text(image_of(machine, 1'000));
  }
  return samples;
}

}  // namespace

bool image(std::string_view bytes) {
  lock::ImageReader reader(tight_limits());
  base::Decoder in(bytes);
  std::string all;
  while (!in.rest().empty()) {
    const auto piece = in.text();
    if (!in.ok()) return false;
    if (const auto fed = reader.feed(piece); !fed) {
      CHECK(!reader.finish().ok());
      while (!reader.shed(3)) continue;
      return false;
    }
    all += piece;
  }
  auto machine = reader.finish();
  if (!machine.ok()) return false;
  machine->check();
  CHECK(image_of(machine.value(), 1) == all);
  CHECK(image_of(machine.value(), 100) == all);
  auto after = machine.value();
  if (after.stamp().ms < base::LogTime{std::uint64_t{1} << 52}.ms)
    after.apply(after.stamp() + lock::Millis(100'000), {lock::OpenSession{lock::Millis(1'000), "another"}});
  after.check();
  while (!after.shed(3)) continue;
  return true;
}

const Registration kImageTarget({
    {.name = "image", .run = image, .samples = image_samples, .cost = 2},
});

}  // namespace fuzz
