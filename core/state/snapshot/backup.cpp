#include "core/state/snapshot/backup.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/wire/archive.hpp"
#include "core/wire/frame.hpp"

namespace wire {

namespace {

constexpr std::string_view kTitle = "lockd backup\n";
constexpr std::uint8_t kHead = 1, kPiece = 2, kEnd = 3;
constexpr std::size_t kBlockHeaderBytes = 5, kChecksumBytes = 4;

std::uint32_t chained(std::uint32_t before, std::string_view block) {
  std::string covered;
  covered.reserve(kChecksumBytes + block.size());
  base::Encoder(covered).u32_fixed(before);
  covered += block;
  return base::crc32c(covered);
}

}  // namespace

std::string BackupWriter::block(std::uint8_t kind, std::string_view payload) {
  CHECK(payload.size() <= kMessageBytesMax);
  std::string block;
  base::Encoder out(block);
  out.u8(kind);
  out.u32_fixed(static_cast<std::uint32_t>(payload.size()));
  block += payload;
  checksum_ = chained(checksum_, block);
  out.u32_fixed(checksum_);
  return block;
}

std::string BackupWriter::begin(const BackupHead& head) {
  return std::string(kTitle) + block(kHead, write(head));
}

std::string BackupWriter::piece(std::string_view piece) {
  ++end_.pieces;
  end_.bytes += piece.size();
  return block(kPiece, piece);
}

std::string BackupWriter::end() {
  return block(kEnd, write(end_));
}

void BackupReader::feed(std::string_view bytes) {
  if (error_) return;
  buffer_.erase(0, std::exchange(consumed_, 0));
  buffer_ += bytes;
}

base::Result<std::optional<BackupReader::Part>> BackupReader::next() {
  if (error_) return *error_;
  auto part = read();
  if (!part.ok()) error_ = part.failure();
  return part;
}

base::Result<std::optional<BackupReader::Part>> BackupReader::read() {
  auto rest = std::string_view(buffer_).substr(consumed_);
  if (!has_title_) {
    if (rest.substr(0, kTitle.size()) != kTitle.substr(0, rest.size()))
      return base::Error{"not a file written by lockctl backup"};
    if (rest.size() < kTitle.size()) return std::optional<Part>();
    has_title_ = true;
    consumed_ += kTitle.size();
    rest.remove_prefix(kTitle.size());
  }
  if (rest.empty()) return std::optional<Part>();
  if (has_end_) return base::Error{"corrupt backup: unexpected data after the end marker"};
  if (rest.size() < kBlockHeaderBytes) return std::optional<Part>();
  const std::size_t length = base::Decoder(rest.substr(1, 4)).u32_fixed();
  if (length > kMessageBytesMax) return base::Error{"corrupt backup: a block is too long"};
  const auto whole = kBlockHeaderBytes + length;
  if (rest.size() < whole + kChecksumBytes) return std::optional<Part>();
  checksum_ = chained(checksum_, rest.substr(0, whole));
  if (base::Decoder(rest.substr(whole, kChecksumBytes)).u32_fixed() != checksum_)
    return base::Error{"corrupt backup: checksum mismatch in a block"};
  consumed_ += whole + kChecksumBytes;
  auto part = decode(static_cast<std::uint8_t>(rest[0]), rest.substr(kBlockHeaderBytes, length));
  if (!part.ok()) return part.failure();
  return std::optional<Part>(std::move(part).value());
}

base::Result<BackupReader::Part> BackupReader::decode(std::uint8_t kind, std::string_view payload) {
  if ((kind == kHead) == has_head_) return base::Error{"corrupt backup: the blocks are out of order"};
  if (kind == kHead) {
    std::uint64_t format = 0;
    Reader reader(payload);
    reader(format);
    if (format != kBackupFormat) {
      return base::Error{"the backup has format " + std::to_string(format) +
                             ", but this program reads format " + std::to_string(kBackupFormat) +
                             "; use the lockd version that wrote it",
                         base::ErrorCode::too_new};
    }
    auto head = wire::read<BackupHead>(payload, "the backup header");
    if (!head.ok()) return head.failure();
    has_head_ = true;
    return Part(std::move(head).value());
  }
  if (kind == kPiece) {
    ++seen_.pieces;
    seen_.bytes += payload.size();
    return Part(base::Bytes(std::string(payload)));
  }
  if (kind != kEnd) return base::Error{"corrupt backup: unknown block type " + std::to_string(kind)};
  const auto end = wire::read<BackupEnd>(payload, "the end marker of the backup");
  if (!end.ok()) return end.failure();
  if (end.value() != seen_) return base::Error{"corrupt backup: chunks are missing"};
  has_end_ = true;
  return Part(end.value());
}

base::Status BackupReader::finish() const {
  if (error_) return *error_;
  if (!has_end_) return base::Error{"truncated backup: the end marker is missing"};
  return base::Done{};
}

}  // namespace wire
